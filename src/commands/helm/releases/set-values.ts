// Parses `--set a.b=1,c=text` and `--set-string` as Helm does, without its lists and escapes.

import { type Json, type JsonObject, mapAt } from "../../../core/json/json.ts";
import type { SetValues } from "../../../core/records/helm.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { isSecretName } from "../../../core/secrets/secret-names.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import { isInt64, mergedValues } from "../../../kubernetes/helm-values.ts";

export const setExample = "Write it like this: `/ops helm upgrade RELEASE --set image.tag=v2,replicas=3 -n NAMESPACE`";
const maxLength = 500;

export interface Assignment {
  readonly path: string;
  /** As it was typed. */
  readonly text: string;
  readonly value: Json;
  readonly isInteger: boolean;
  readonly flag: "--set" | "--set-string";
}

type Scalar = Pick<Assignment, "value" | "isInteger">;

export const readSet = (text: string) => readAssignments("--set", text);
export const readSetString = (text: string) => readAssignments("--set-string", text);

function readAssignments(flag: Assignment["flag"], text: string): readonly Assignment[] | Refusal {
  if (text.length > maxLength)
    return refuse("over-limit", `${flag} has more than ${maxLength} characters.`, setExample);
  const assignments: Assignment[] = [];
  for (const [index, pair] of text.split(",").entries()) {
    const [, path, typed = ""] = /^([\w-]+(?:\.[\w-]+)*)=([^{}\\]*)$/.exec(pair) ?? [];
    // The text is not repeated: it may be a credential.
    const part = `Part ${index + 1} of ${flag}`;
    if (path === undefined)
      return refuse("bad-argument", `${part} is not KEY=VALUE. Lists and escapes are not supported.`, setExample);
    if (/^(["']).*\1$|^[^"]*"$|^"[^"]*$/.test(typed))
      return refuse(
        "bad-argument",
        `${part} has quotes, which would become part of the value.`,
        "Leave them out. To keep a number as text: `/ops helm upgrade RELEASE --set-string image.tag=123 -n NAMESPACE`",
      );
    const { value, isInteger } = flag === "--set" ? scalarOf(typed) : { value: typed, isInteger: false };
    if (redact(typed) !== typed || (path.split(".").some(isSecretName) && value !== null && typeof value !== "boolean"))
      return refuse(
        "contains-credential",
        `The value of ${path} may be a credential, and the card would show it.`,
        "Set it outside Slack. If it is a real credential, replace it.",
      );
    assignments.push({ path, text: pair, value, isInteger, flag });
  }
  return assignments;
}

/** Source: helm pkg/strvals typedVal. `1.10` and `007` stay text. */
function scalarOf(text: string): Scalar {
  const word = text.toLowerCase();
  if (word === "true" || word === "false") return { value: word === "true", isInteger: false };
  if (word === "null") return { value: null, isInteger: false };
  if (!/^(0|[1-9]\d*|[+-]\d+)$/.test(text) || !isInt64(text)) return { value: text, isInteger: false };
  const digits = String(BigInt(text));
  return { value: Number.isSafeInteger(Number(digits)) ? Number(digits) : digits, isInteger: true };
}

interface Merged extends SetValues {
  readonly applied: readonly Assignment[];
  /** A later assignment replaces these. */
  readonly overridden: readonly Assignment[];
}

const isBelow = (one: Assignment, other: Assignment): boolean => one.path.startsWith(`${other.path}.`);

/** Helm applies each `--set` in order, then each `--set-string`: pass them so. */
export function mergeAssignments(all: readonly Assignment[]): Merged | Refusal {
  let applied: readonly Assignment[] = [];
  for (const next of all) {
    const parent = applied.find((one) => isBelow(next, one));
    if (parent !== undefined)
      return refuse("bad-argument", `${parent.path} is set to a value, so ${next.path} can't be set too.`, setExample);
    applied = [...applied.filter((one) => one.path !== next.path && !isBelow(one, next)), next];
  }
  return {
    applied,
    overridden: all.filter((one) => !applied.some(({ path, value }) => path === one.path && value === one.value)),
    set: applied.map(nested).reduce(mergedValues, {}),
    integers: applied.filter(({ isInteger }) => isInteger).map(({ path }) => path),
  };
}

const nested = ({ path, value }: Assignment): JsonObject =>
  mapAt(path.split(".").reduceRight<Json>((inner, key) => ({ [key]: inner }), value));
