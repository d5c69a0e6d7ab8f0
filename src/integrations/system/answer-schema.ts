// Parses an outside system's answer with a schema of the fields in use. A mismatch names the field, and never its value.

import type { ZodMiniType } from "zod/mini";
import { at, type Json } from "../../core/json/json.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { JsonApi } from "../https/json.ts";
import type { z } from "./zod.ts";

export type Zod = typeof z;

/**
 * A function, so that a bot loads Zod and builds the schema only when it gets such an answer.
 * It must name every key: a key that the system chose would get into the message.
 */
export type Schema<T> = (z: Zod) => ZodMiniType<T>;

export type Parsed<S> = S extends Schema<infer T> ? T : never;

type FieldPath = readonly (string | number)[];

type ParseResult<T> =
  | { readonly kind: "parsed"; readonly value: T }
  /** `why` completes "it cannot be asked: …". */
  | { readonly kind: "mismatch"; readonly why: string };

export const notUnderstood = "its answer is not understood";

const built = new WeakMap<Schema<unknown>, ZodMiniType>();

/** Parses the part of `body` at the path `from`. For the answer to a write, whose outcome a mismatch leaves unknown. */
export async function parseAnswer<T>(schema: Schema<T>, body: Json, from: FieldPath = []): Promise<ParseResult<T>> {
  const result = (await build(schema)).safeParse(at(body, ...from));
  if (result.success) return { kind: "parsed", value: result.data };

  const within = result.error.issues[0]?.path.filter((step) => typeof step !== "symbol") ?? [];
  return { kind: "mismatch", why: describeMismatch(body, [...from, ...within]) };
}

/** For the answer to a read. The refusal says that nothing was done. */
export async function parseOrRefuse<T>(
  api: JsonApi,
  schema: Schema<T>,
  body: Json,
  from: FieldPath = [],
): Promise<T | Refusal> {
  const result = await parseAnswer(schema, body, from);
  return result.kind === "parsed" ? result.value : api.unreachable(result.why, "wrong-api");
}

async function build<T>(schema: Schema<T>): Promise<ZodMiniType<T>> {
  if (!built.has(schema)) built.set(schema, schema((await import("./zod.ts")).z));
  return built.get(schema) as ZodMiniType<T>;
}

function describeMismatch(body: Json, path: FieldPath): string {
  const isOtherKindOfAnswer = path.length === 0 || body === null;
  if (isOtherKindOfAnswer) return notUnderstood;

  const firstMissing = path.findIndex((_, index) => at(body, ...path.slice(0, index + 1)) === undefined);
  const isMissing = firstMissing >= 0;
  const shown = isMissing ? path.slice(0, firstMissing + 1) : path;

  const steps = shown.map((step) => (typeof step === "number" ? `[${step}]` : `.${step}`));
  const field = steps.join("").replace(/^\./, "");
  const problem = isMissing ? "is missing" : "has an unexpected value";
  return `${notUnderstood} (the field ${field} ${problem})`;
}
