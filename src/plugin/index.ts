// The public interface `countersign/plugin`. Its functions only give types to plain objects, so a plugin can do without them.
import type { Change, Plugin, Read } from "./types/definition.ts";
import type { Params, Settings } from "./types/params.ts";
import type { JsonObject, Refusal } from "./types/results.ts";

export type * from "./types/context.ts";
export type * from "./types/definition.ts";
export type * from "./types/http.ts";
export type * from "./types/params.ts";
export type * from "./types/results.ts";

export const definePlugin = <S = Settings>(plugin: Plugin<S>): Plugin<S> => plugin;

export const defineRead = <const P extends Params, S = Settings>(verb: Read<P, S>): Read<P, S> => verb;

export const defineChange = <
  const P extends Params,
  Input extends JsonObject = JsonObject,
  S = Settings,
  Learned = JsonObject,
>(
  verb: Change<P, Input, S, Learned>,
): Change<P, Input, S, Learned> => verb;

/** Return this to say no to the person. `hint` says what to type or do instead. */
export const refuse = (message: string, hint?: string, code?: Refusal["code"]): Refusal => ({
  kind: "refusal",
  message,
  hint,
  code,
});

export const isRefusal = (value: unknown): value is Refusal => (value as Refusal | null)?.kind === "refusal";
