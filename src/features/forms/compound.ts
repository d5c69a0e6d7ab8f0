// Splits a parameter that holds several answers, such as `production for 2h`, into fields, and joins them again.

import type { FormValues } from "../../core/ports/surface.ts";
import { refuse } from "../../core/refusal.ts";
import { optionalParsedWord, type Params, parsedWord, word } from "../../core/verbs/params.ts";
import { readDuration } from "../../core/verbs/read-args.ts";

interface Compound {
  /** The verb's parameter. */
  readonly key: string;
  readonly parts: Params;
  /** Its named groups are the parts. It matches any text. */
  readonly pattern: RegExp;
  readonly join: (values: FormValues) => string;
}

/** Refuses the keywords that begin the next part, so that one part can't be mistaken for another. */
const readNames = (text: string) =>
  /(^|\s)(for|because)(\s|$)/i.test(text)
    ? refuse("bad-argument", "This field takes only names.", "The length and the reason have their own fields.")
    : text;

const keywordSuffix = (keyword: string, value = ""): string => (value === "" ? "" : ` ${keyword} ${value}`);

const compounds: ReadonlyMap<string, Compound> = new Map<string, Compound>([
  [
    "freeze",
    {
      key: "scope",
      parts: {
        scope: parsedWord(
          { usage: "SCOPE", summary: "an environment, a cluster, a namespace or a workload" },
          readNames,
        ),
        for: optionalParsedWord({ usage: "DURATION", summary: "4h if left out" }, readDuration),
      },
      pattern: /^(?<scope>.*?)(?:(?:^| )for (?<for>.*))?$/is,
      join: (values) => `${values.scope ?? ""}${keywordSuffix("for", values.for)}`,
    },
  ],
  [
    "delegate",
    {
      key: "terms",
      parts: {
        groups: optionalParsedWord({ usage: "GROUPS", summary: "all of yours if left out" }, readNames),
        for: parsedWord({ usage: "DURATION", summary: "" }, readDuration),
        reason: word({ usage: "REASON", summary: "" }),
      },
      pattern: /^(?<groups>.*?)(?:(?:^| )for (?<for>.*?))?(?:(?:^| )because (?<reason>.*))?$/is,
      join: (values) =>
        `${values.groups ?? ""}${keywordSuffix("for", values.for)}${keywordSuffix("because", values.reason)}`.trim(),
    },
  ],
]);

export const findCompound = (verb: string): Compound | null => compounds.get(verb) ?? null;

/** Converts typed arguments into the values of fields. */
export function splitValues(verb: string, typed: FormValues): FormValues {
  const compound = findCompound(verb);
  if (compound === null) return typed;
  const { [compound.key]: text = "", ...others } = typed;
  const parts = Object.entries(compound.pattern.exec(text)?.groups ?? {}).filter(([, value]) => Boolean(value));
  return { ...others, ...Object.fromEntries(parts) };
}

/** Converts the values of fields into typed arguments. */
export function joinValues(verb: string, values: FormValues): FormValues {
  const compound = findCompound(verb);
  if (compound === null) return values;
  const others = Object.entries(values).filter(([key]) => !Object.hasOwn(compound.parts, key));
  return { ...Object.fromEntries(others), [compound.key]: compound.join(values) };
}
