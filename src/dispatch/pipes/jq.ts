// Reads the part of jq that only picks values: paths, `select` with one comparison, `keys` and `length`.

import { mapInSlices } from "../../core/async/event-loop.ts";
import { at, isJsonObject, type Json, listAt } from "../../core/json/json.ts";
import { jsonLimits, tryJson } from "../../core/json/read-json.ts";
import { readLargeJson } from "../../core/json/read-large-json.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";

/** `undefined` stands for a value that the filter does not fit, where jq would end with an error. */
type Filter = (value: Json) => readonly (Json | undefined)[];

/** Returns null for any other program or option. */
export function readJq(
  args: readonly string[],
): ((lines: readonly string[]) => Promise<readonly string[] | Refusal>) | null {
  const isOption = (word: string) => /^-[rcMC]+$/.test(word);
  const [program = ".", ...others] = args.filter((word) => !isOption(word));
  const read = program.split("|").map((text) => readFilter(text.trim()));
  const filters = read.filter((filter) => filter !== null);
  if (others.length > 0 || filters.length < read.length) return null;
  const options = args.filter(isOption).join("");
  const print = (value: Json | undefined): string =>
    typeof value === "string" && options.includes("r")
      ? value
      : JSON.stringify(value, null, options.includes("c") ? 0 : 2);
  return async (lines) => {
    const input = await readLargeJson(lines.join("\n"), jsonLimits.cluster);
    if (input.kind !== "json") return refuse("bad-value", "jq needs one JSON value.", "Add -o json before the |.");
    const found = chain(filters)(input.value);
    if (found.includes(undefined))
      return refuse(
        "bad-value",
        `“${program}” does not fit these objects.`,
        "For a list that may be missing, write []?",
      );
    return (await mapInSlices(found, (value) => print(value).split("\n"))).flat();
  };
}

const chain =
  (filters: readonly Filter[]): Filter =>
  (start) =>
    filters.reduce<ReturnType<Filter>>(
      (values, filter) => values.flatMap((value) => (value === undefined ? [value] : filter(value))),
      [start],
    );

function readFilter(text: string): Filter | null {
  if (text === "keys") return (value) => [isJsonObject(value) ? Object.keys(value).sort() : undefined];
  if (text === "length")
    return (value) => [/^(?:object|string)$/.test(typeof value) ? Object.keys(value ?? []).length : undefined];
  const [, left, operator, right = ""] = /^select\( *([^ =!]+) *([=!]=) *(.+)\)$/.exec(text) ?? [];
  if (left === undefined) return readPath(text);
  // With `[]` in its path, `select` would repeat the value.
  const [path, wanted] = [left.includes("[]") ? null : readPath(left), tryJson(right)];
  if (path === null || wanted === undefined || (typeof wanted === "object" && wanted !== null)) return null;
  return (value) => {
    const [found] = path(value);
    if (found === undefined) return [found];
    return (found === wanted) === (operator === "==") ? [value] : [];
  };
}

const stepPattern = /(?:\.([A-Za-z_]\w*)|\."([^"\\]*)"|\.?\["([^"\\]*)"\]|\.?\[(-?\d+)?\])(\?)?/g;

function readPath(text: string): Filter | null {
  if (text !== "." && (!text.startsWith(".") || text.replaceAll(stepPattern, "") !== "")) return null;
  return chain(
    [...text.matchAll(stepPattern)].map(([, word, quoted, bracketed, index, optional]) => (value) => {
      const found = take(value, word ?? quoted ?? bracketed ?? (index === undefined ? null : Number(index)));
      return found ?? (optional ? [] : [undefined]);
    }),
  );
}

/** A null key takes all members. Returns null if the value has no such members. */
function take(value: Json, key: string | number | null): readonly Json[] | null {
  if (value === null) return key === null ? null : [null];
  if (key === null) return typeof value === "object" ? Object.values(value) : null;
  if (typeof key === "number") return Array.isArray(value) ? [listAt(value).at(key) ?? null] : null;
  return isJsonObject(value) ? [at(value, key) ?? null] : null;
}
