// Suggests a command with another value in place of the one that a refusal names.
import { detailOf, fixesOf, hasDetail, isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Parsed } from "../../dispatch/resolve/parsed.ts";
import { formatPlaceholder } from "./usage.ts";

type Values = Readonly<Record<string, string | null>>;

/** Nobody reads or pastes a longer command. */
export const maxSuggestionLength = 400;

export const isPlaceholder = (text: string): boolean => /\b[A-Z]{2,}\b|^N$/.test(text);

/** Replaces other values that would be refused next with their one fix, or else with placeholders. */
export function withInvalidAsPlaceholders(parsed: Parsed): Parsed {
  const entries = Object.entries(parsed.typed).map(([key, text]) => {
    const param = parsed.action.params[key];
    const read = param === undefined || param.place === "target" || isPlaceholder(text) ? null : param.read(text);
    if (!isRefusal(read)) return [key, text];
    const fixes = fixesOf(read);
    return [key, (fixes?.length === 1 ? fixes[0]?.[key] : null) ?? formatPlaceholder(key, param)];
  });
  return { ...parsed, typed: Object.fromEntries(entries) };
}

/** A null value removes a parameter. Returns an empty list if the verb has no such parameter, such as a schedule's. */
export function withValues(parsed: Parsed, values: Values): readonly Parsed[] {
  let result = parsed;
  for (const [key, value] of Object.entries(values)) {
    const { [key]: _, ...others } = result.typed;
    if (Object.hasOwn(result.action.params, key))
      result = { ...result, typed: value === null ? others : { ...others, [key]: value } };
    else if (key === "cluster" || key === "namespace") result = { ...result, [key]: value };
    else return [];
  }
  return [result];
}

/** Replaces the wrong value by each of its guesses, or else by a word in capitals. */
export function withValueFixed(parsed: Parsed, refusal: Refusal): readonly Parsed[] {
  const { value = "", guesses = [], placeholder = "NAME" } = detailOf(refusal, "wrong-value") ?? {};
  // A step's text comes from the runbook, so the person can't retype it.
  if (value === "" || hasDetail(refusal, "runbook-step")) return [];
  const { action, typed, cluster, namespace } = parsed;
  const places = Object.entries({ cluster, namespace, ...typed }).flatMap(([key, text]) =>
    // No guess changes what runs.
    action.params[key]?.place === "verbatim" || action.params[key]?.place === "switch"
      ? []
      : splitAround(text ?? "", value).map((part) => ({ key, ...part })),
  );
  const whole = places.filter(({ before, after }) => before === "" && after === "");
  const [part, ...others] = whole.length > 0 ? whole : places;
  if (part === undefined || others.length > 0) return [];
  const name = whole.length > 0 ? formatPlaceholder(part.key, action.params[part.key]) : placeholder;
  const fixes = guesses.length > 0 ? guesses : [name.toUpperCase()];
  return fixes.flatMap((fix) => withValues(parsed, { [part.key]: `${part.before}${fix}${part.after}` }));
}

/** Matches only a whole part: in `web=acme/web:2` only the first `web` counts, because the second is part of an image. */
function splitAround(text: string, value: string): readonly { readonly before: string; readonly after: string }[] {
  const pieces = text.length > maxSuggestionLength ? [] : text.split(value);
  const all = pieces.slice(1).map((_, at) => ({
    before: pieces.slice(0, at + 1).join(value),
    after: pieces.slice(at + 1).join(value),
  }));
  const parts = all.filter(({ before, after }) => /(?:^|[ ,/:=])$/.test(before) && /^(?:$|[ ,/:=])/.test(after));
  const keys = parts.filter(({ after }) => after.startsWith("="));
  return keys.length > 0 ? keys : parts;
}
