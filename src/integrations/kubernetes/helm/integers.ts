// Passes integers to Helm as `--set` arguments.
// Helm reads every number in a values file as a float, and prints 1000000 as 1e+06.

import { isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { Assignment, StoredIntegers, ValuePath } from "../../../core/records/helm.ts";
import { maskFields } from "../../../core/secrets/secret-fields.ts";
import { formatValuePath, isInt64, isReplacedBy } from "../../../kubernetes/helm-values.ts";

interface WholeNumber {
  readonly path: ValuePath;
  readonly value: number;
}

/** Go prints a float of this size or more with an exponent. */
const exponentFrom = 1e6;
/** Well below what Linux allows for the arguments of a program. */
const maxArguments = 2_000;

export function integerArgs(
  release: JsonObject,
  assignments: readonly Assignment[],
  stored: StoredIntegers,
): readonly string[] {
  const assigned = assignments.flatMap(({ path, value, isInteger }, index) =>
    isInteger ? setArgs(pathAfter(path, assignments.slice(index + 1)), String(value)) : [],
  );
  return [...storedArgs(release, assignments, stored), ...assigned];
}

const setArgs = (path: ValuePath | null, digits: string): readonly string[] =>
  path === null ? [] : [`--set=${formatValuePath(path)}=${digits}`];

/** Returns a value's path after these assignments, or null if it is gone. Removing a list item moves the later ones up. */
function pathAfter(start: ValuePath, later: readonly Assignment[]): ValuePath | null {
  return later.reduce<ValuePath | null>((path, assignment) => {
    if (path === null || isReplacedBy(path, assignment.path)) return null;
    const depth = assignment.path.length - 1;
    const [position, removed] = [path[depth], assignment.path[depth]];
    const isMoved =
      assignment.isRemoval && typeof position === "number" && typeof removed === "number" && position > removed;
    return isMoved && assignment.path.slice(0, -1).every((step, index) => step === path[index])
      ? path.with(depth, position - 1)
      : path;
  }, start);
}

/** Lists the typings to try, likeliest first, without any two that would make the same call. */
export function typingsToTry(release: JsonObject): readonly StoredIntegers[] {
  const all = (["most", "large", "all", "none"] as const).map((typing) => ({
    typing,
    args: storedArgs(release, [], typing).join("\n"),
  }));
  return all
    .filter(({ args }, index) => all.findIndex((other) => other.args === args) === index)
    .map(({ typing }) => typing);
}

function storedArgs(
  release: JsonObject,
  assignments: readonly Assignment[],
  stored: StoredIntegers,
): readonly string[] {
  if (stored === "none") return [];
  const config = mapAt(release, "config");
  // Other processes can read arguments, so a number under a secret name stays on standard input.
  const numbers = findWholeNumbers(
    maskFields(config, () => ""),
    [],
  ).filter(({ path }) => pathAfter(path, assignments) !== null);
  const printed = printedNumbers(release);
  const isInteger = ({ value }: WholeNumber): boolean =>
    stored === "all" || (Math.abs(value) < exponentFrom ? stored === "most" : !printed.floats.has(Math.abs(value)));
  return numbers
    .filter(isInteger)
    .slice(0, maxArguments)
    .flatMap(({ path, value }) => {
      const digits = exactDigits(release, { path, value }, printed);
      return isInt64(digits) ? setArgs(pathAfter(path, assignments), digits) : [];
    });
}

function findWholeNumbers(value: Json, path: ValuePath): readonly WholeNumber[] {
  if (typeof value === "number") return Number.isInteger(value) ? [{ path, value }] : [];
  if (!isJsonObject(value)) return listAt(value).flatMap((item, index) => findWholeNumbers(item, [...path, index]));
  return Object.entries(value).flatMap(([key, item]) =>
    /^\P{C}+$/u.test(key) ? findWholeNumbers(item, [...path, key]) : [],
  );
}

interface PrintedNumbers {
  /** Absolute values. */
  readonly floats: ReadonlySet<number>;
  readonly longIntegers: readonly string[];
}

function printedNumbers(release: JsonObject): PrintedNumbers {
  const text = [release, ...listAt(release, "hooks")].map((source) => textAt(source, "manifest")).join("\n");
  return {
    floats: new Set(text.match(/\d(?:\.\d{1,17})?e\+\d\d/g)?.map(Number)),
    longIntegers: [...new Set(text.match(/(?<!\d)\d{16,19}(?!\d)/g))],
  };
}

/** Beyond 2^53, Helm rounds the stored value in each rollback and test. The manifest keeps the digits. */
function exactDigits(release: JsonObject, { path, value }: WholeNumber, { longIntegers }: PrintedNumbers): string {
  if (Number.isSafeInteger(value)) return String(value);
  const stored = textAt(release, "configDigits", ...path) || String(BigInt(value));
  const sign = value < 0 ? "-" : "";
  const printed = longIntegers.map((digits) => sign + digits).filter((digits) => Number(digits) === value);
  return printed.includes(stored) ? stored : (printed[0] ?? stored);
}
