// Reads `--set` and `--set-string` into typed values as Helm does, and refuses credentials.

import { at, isJsonObject, type Json, type JsonObject } from "../../../core/json/json.ts";
import type { Assignment } from "../../../core/records/helm.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { maskFields } from "../../../core/secrets/secret-fields.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import {
  assignedValues,
  formatValuePath,
  isInt64,
  isReplacedBy,
  namesSecret,
} from "../../../kubernetes/helm-values.ts";
import { formatValue, type Pair, parsePairs } from "./set-syntax.ts";

export const setExample = "Write it like this: `/ops helm upgrade RELEASE --set image.tag=v2,replicas=3 -n NAMESPACE`";
const maxLength = 500;

/** One KEY=VALUE. */
export interface Setting {
  readonly flag: "--set" | "--set-string";
  /** The text has no needless escapes, so that no other spelling gets past a rule. */
  readonly text: string;
  readonly path: Pair["path"];
  /** A list is emptied, and then each of its items is assigned. */
  readonly assignments: readonly Assignment[];
}

type Scalar = Pick<Assignment, "value" | "isInteger">;

export const readSet = (text: string) => readSettings("--set", text);
export const readSetString = (text: string) => readSettings("--set-string", text);

function readSettings(flag: Setting["flag"], text: string): readonly Setting[] | Refusal {
  if (text.length > maxLength)
    return refuse("over-limit", `${flag} has more than ${maxLength} characters.`, setExample);
  const pairs = parsePairs(text);
  if ("problem" in pairs) return refuse("bad-argument", `Part ${pairs.part} of ${flag} ${pairs.problem}`, setExample);
  const quoted = pairs.findIndex(({ value }) => [value].flat().some(isQuoted));
  if (quoted !== -1)
    return refuse(
      "bad-argument",
      `Part ${quoted + 1} of ${flag} has quotes, which would become part of the value.`,
      "Leave them out. To keep a number as text: `/ops helm upgrade RELEASE --set-string image.tag=123 -n NAMESPACE`",
    );
  const settings = pairs.map((pair) => parseSetting(flag, pair));
  // An overridden value is shown on the card too, so it is also checked for credentials.
  const beforeOverrides = settings.flatMap((next, index) => {
    const earlier = settings.slice(0, index);
    return earlier.some((setting) => isReplacedBy(setting.path, next.path)) ? [earlier] : [];
  });
  return [...beforeOverrides, settings].map((group) => checkNoCredential({}, group)).find(isRefusal) ?? settings;
}

const isQuoted = (text: string): boolean => /^(["']).*\1$|^[^"]*"$|^"[^"]*$/.test(text);

function parseSetting(flag: Setting["flag"], { path, value }: Pair): Setting {
  const read = (text: string): Scalar => (flag === "--set" ? parseScalar(text) : { value: text, isInteger: false });
  const assignments =
    typeof value === "string"
      ? [{ path, ...read(value) }]
      : [
          { path, value: [], isInteger: false },
          ...value.map((item, index) => ({ path: [...path, index], ...read(item) })),
        ];
  return { flag, path, assignments, text: `${formatValuePath(path)}=${formatValue(value)}` };
}

/** Source: helm pkg/strvals typedVal. `1.10` and `007` stay text. */
function parseScalar(text: string): Scalar {
  const word = text.toLowerCase();
  if (word === "true" || word === "false") return { value: word === "true", isInteger: false };
  if (word === "null") return { value: null, isInteger: false };
  if (!/^(0|[1-9]\d*|[+-]\d+)$/.test(text) || !isInt64(text)) return { value: text, isInteger: false };
  const digits = String(BigInt(text));
  return { value: Number.isSafeInteger(Number(digits)) ? Number(digits) : digits, isInteger: true };
}

/** Refuses what `helm values` would hide. Among the `stored` values, `env[0].value` may have a secret name as its sibling. */
export function checkNoCredential(stored: JsonObject, settings: readonly Setting[]): Refusal | null {
  const assignments = settings.flatMap((setting) => setting.assignments);
  const values = assignedValues(stored, assignments);
  const masked = maskFields(values, () => "\0");
  const secret = assignments.find(
    ({ path, value }) =>
      typeof value !== "object" &&
      !namesSecret(String(path.at(-1)), value) &&
      ((at(values, ...path) === value && at(masked, ...path) !== value) || redact(String(value)) !== String(value)),
  );
  if (secret === undefined) return null;
  return refuse(
    "contains-credential",
    `The value of ${formatValuePath(secret.path)} may be a credential, and the card would show it.`,
    "If it is a real one, replace it. Keep it in a Secret, and name that where the chart takes one, as in `/ops helm upgrade RELEASE --set auth.existingSecret=NAME -n NAMESPACE`",
  );
}

/** A list item or a `value` may be a credential because of its sibling in another flag or in the release. */
export function hideUnchecked(text: string): string {
  const pairs = parsePairs(text);
  if ("problem" in pairs) return "[redacted]";
  const shown = pairs.map((pair) => {
    const { path, value } = pair;
    const setting = parseSetting("--set", pair);
    const standsAlone =
      typeof value === "string" &&
      path.every((step) => typeof step === "string" && !/^(?:values?|default)$/.test(step));
    return standsAlone && checkNoCredential({}, [setting]) === null
      ? setting.text
      : `${formatValuePath(path)}=[redacted]`;
  });
  return shown.join(",");
}

export interface MergedSettings {
  readonly assignments: readonly Assignment[];
  readonly applied: readonly Setting[];
  /** The settings that a later setting replaces. */
  readonly overridden: readonly Setting[];
}

/** Helm applies each `--set` in order, then each `--set-string`, so pass them in that order. */
export function mergeSettings(all: readonly Setting[]): MergedSettings | Refusal {
  let applied: readonly Setting[] = [];
  let values: JsonObject = {};
  for (const next of all) {
    const conflictIndex = next.path.findIndex((_, index) => !canHold(values, next.path.slice(0, index + 1)));
    if (conflictIndex !== -1) {
      const [parent, child] = [next.path.slice(0, conflictIndex), next.path].map(formatValuePath);
      return refuse(
        "bad-argument",
        `${parent} is set to another kind of value, so ${child} can't be set too.`,
        setExample,
      );
    }
    values = assignedValues(values, next.assignments);
    applied = [...applied.filter((setting) => !isOverridden(setting, next)), next];
  }
  const isKept = (setting: Setting): boolean =>
    applied.some(({ text, flag }) => text === setting.text && flag === setting.flag);
  return {
    applied,
    overridden: all.filter((setting) => !isKept(setting)),
    assignments: all.flatMap((setting) => setting.assignments),
  };
}

/** Setting an item of a list keeps the others. */
const isOverridden = (setting: Setting, later: Setting): boolean =>
  isReplacedBy(setting.path, later.path) &&
  !(setting.assignments.length > 1 && later.path.length > setting.path.length);

/** Helm turns any item of a list into a map, and a null item into a list. It changes the kind of nothing else. */
function canHold(values: Json, path: Pair["path"]): boolean {
  const parent = at(values, ...path.slice(0, -1));
  const isItem = typeof path.at(-2) === "number";
  if (typeof path.at(-1) === "string") return parent === undefined || isItem || isJsonObject(parent);
  return parent === undefined || Array.isArray(parent) || (isItem && parent === null);
}
