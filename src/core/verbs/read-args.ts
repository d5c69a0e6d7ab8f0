// Reads the typed text of a verb's parameters as values.

import { getOwn } from "../get-own.ts";
import { isRefusal, type Refusal, refuseValue, withCorrection, withWrongValue, wrongValueOf } from "../refusal.ts";
import { parseDuration } from "../time/duration.ts";
import type { ArgsOf, Param, Params } from "./params.ts";

/** Parses `90s`, `15m`, `1h30m` or `3d` into milliseconds. Other spellings are refused, because they could be ambiguous. */
export function readDuration(text: string): number | Refusal {
  return (
    parseDuration(text) ??
    withCorrection(
      { placeholder: "DURATION" },
      refuseValue(text, `“${text}” is not a duration.`, "Write it like 90s, 15m, 2h or 3d."),
    )
  );
}

/** A refused word or flag is wrong as a whole, unless its refusal names a part. Pairs and free text may hold a secret. */
export function readArg(param: Param<unknown>, text: string | undefined): unknown {
  const value = param.read(text);
  if (!isRefusal(value) || value.code !== "bad-argument") return value;
  const isOneValue = (param.place === "word" || param.place === "flag") && !param.isKeyValues;
  return isOneValue ? withWrongValue(wrongValueOf(value) ?? text, value) : value;
}

/** Reads every parameter of a verb; the first refusal wins. Targets are handed in, resolved. */
export function readArgs<P extends Params>(
  params: P,
  typed: Readonly<Record<string, string>>,
  targets: Readonly<Record<string, unknown>>,
): ArgsOf<P> | Refusal {
  const args: Record<string, unknown> = Object.create(null) as Record<string, unknown>;
  for (const [name, param] of Object.entries(params)) {
    const value = param.place === "target" ? targets[name] : readArg(param, getOwn(typed, name));
    if (isRefusal(value)) return value;
    args[name] = value;
  }
  return args as ArgsOf<P>;
}
