// Ends a render with a refusal from any depth. `index.ts` turns it back into a value.
import type { Json, JsonObject } from "../../core/json/json.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { oneLine } from "../../core/text/one-line.ts";

export class Refused extends Error {
  readonly refusal: Refusal;

  constructor(refusal: Refusal) {
    super(refusal.message);
    this.refusal = refusal;
  }
}

const defaultHint = "Make this change in Git by hand. docs/use/delivery/rendering.md lists what the bot can render.";

/** `why` completes "The bot can't render the app:". It may quote the repository. */
export function cannotRender(why: string, hint: string = defaultHint): Refused {
  return new Refused(refuse("cannot-render", `The bot can't render the app: ${oneLine(why, 600)}.`, hint));
}

export const unsupported = (what: string): Refused => cannotRender(`it does not support ${what}`);

export function orThrow<T>(value: T | Refusal): T {
  if (isRefusal(value)) throw new Refused(value);
  return value;
}

/** A field that the bot does not know may change the render. Go also reads `Path` as `path`. */
export function checkKeys(map: JsonObject, known: string, where: string): Refused | null {
  const keys = known.split(/\s+/);
  const unknown = Object.keys(map).find((key) => !keys.includes(key) && !isEmpty(map[key]));
  return unknown === undefined ? null : unsupported(`“${unknown}” in ${where}`);
}

/** Treats as empty what Go treats as a zero value. */
export function isEmpty(value: Json | undefined): boolean {
  if (value === undefined || value === null || value === false || value === "") return true;
  return typeof value === "object" && Object.values<Json>(value).every(isEmpty);
}
