// Checks the arguments of `set env` together, and turns them into the variables to set and to remove.

import { examplePart } from "../../../core/hint.ts";
import type { Json } from "../../../core/json/json.ts";
import { type ObjectRef, typedName } from "../../../core/kube/kube.ts";
import type { Assignment } from "../../../core/policy/edited.ts";
import { type Refusal, refuse, refuseValue } from "../../../core/refusal.ts";
import { checkNoSecretValues } from "../../../core/secrets/secret-values.ts";
import type { AttachedValue } from "../../../core/verbs/action.ts";
import { type KeyValue, optionalKeyValues, withPrefix } from "../../../core/verbs/key-values.ts";
import type { Source } from "../../../kubernetes/env/env-from.ts";
import { type Env, textVariable, variableName, variableText } from "../../../kubernetes/env/variables.ts";
import { type Earlier, type From, isEarlier, variableNamePattern } from "./sources.ts";

export const variablesParam = optionalKeyValues({
  usage: "KEY=VALUE KEY-",
  summary: "KEY=VALUE sets a variable, and KEY- removes it",
});

/** A code block after `KEY=` arrives as an attachment, which would leave the value empty. */
export const refusedAttachment: AttachedValue = {
  form: () => null,
  insert: () =>
    refuse(
      "bad-value",
      "set env takes no file and no code block as a value.",
      "Put the value in single quotes. They may hold several lines. For a file of KEY=VALUE lines, add --from-env-file FILE.",
    ),
  withoutText: (typed) => typed,
};

export interface EnvArgs {
  readonly target: ObjectRef;
  readonly variables: readonly KeyValue[] | undefined;
  readonly container: readonly string[] | undefined;
  readonly from: From | undefined;
  readonly keys: readonly string[] | undefined;
  readonly prefix: string | undefined;
  readonly undoIfWorse: boolean;
}

export interface Wanted {
  readonly set: Env;
  readonly removed: readonly string[];
  /** The names in `set` and `removed`, or those that are copied from `earlier`. */
  readonly names: readonly string[];
  readonly earlier?: Earlier;
}

/** More than this can't be read on a card. */
const maxVariables = 100;

export function checkArgs({ target, variables, from, keys, prefix }: EnvArgs): Refusal | null {
  const example = (rest: string) => examplePart(`set env ${typedName(target)} ${rest}`);
  if (from === undefined && keys !== undefined)
    return refuse("bad-argument", "--keys needs --from.", example(`--from secret/NAME --keys ${keys.join(",")}`));
  if (from === undefined && variables === undefined)
    return refuse("missing-argument", "set env needs KEY=VALUE, KEY- or --from.", example("LOG_LEVEL=debug"));
  if (isEarlier(from) && (keys === undefined || variables !== undefined || prefix !== undefined))
    return refuse(
      "bad-argument",
      `--from ${from.kind} takes the variables' names in --keys, and no other variables or prefix.`,
      example(`--from ${from.kind}/${from.name} --keys LOG_LEVEL`),
    );
  const wrong = variables?.find(({ key, value }) => value !== null && !variableNamePattern.test(key));
  if (wrong !== undefined)
    return refuseValue(
      wrong.key,
      `“${wrong.key}” is not a valid name for a variable.`,
      "A name has letters, digits, _, - and dots, and does not begin with a digit.",
    );
  // With its prefix, a name may be that of a secret.
  return checkNoSecretValues(withPrefix(variables ?? [], prefix));
}

/** `keys` are those of `--from`. kubectl adds them in a random order, so they are sorted here. */
export function toWanted({ variables = [], from, prefix = "" }: EnvArgs, keys: readonly string[]): Wanted | Refusal {
  if (keys.length + variables.length > maxVariables)
    return refuse("bad-argument", `set env takes at most ${maxVariables} variables.`, "Choose some with --keys.");
  if (isEarlier(from)) return { set: [], removed: [], names: keys, earlier: from };
  const pairs = withPrefix(variables, prefix);
  const references = from === undefined ? [] : keys.toSorted().map((key) => toReference(from, key, prefix));
  const set = [...pairs.flatMap(({ key, value }) => (value === null ? [] : [textVariable(key, value)])), ...references];
  const removed = pairs.flatMap(({ key, value }) => (value === null ? [key] : []));
  const names = [...set.map(variableName), ...removed];
  const twice = names.find((name, index) => names.indexOf(name) !== index);
  if (twice === undefined) return { set, removed, names };
  return refuse("bad-argument", `The command names the variable ${twice} twice.`, "Leave one out, or use --keys.");
}

/** The name is made from the key as in kubectl's `keyToEnvName`. */
function toReference({ kind, name }: Source, key: string, prefix: string): Json {
  const field = kind === "Secret" ? "secretKeyRef" : "configMapKeyRef";
  return { name: `${prefix}${key.replaceAll(/\W/g, "_").toUpperCase()}`, valueFrom: { [field]: { name, key } } };
}

/** What the policy is told. It enters the audit log, so it holds no value but those that were typed. */
export function toAssignments({ set, removed, names }: Wanted): readonly Assignment[] {
  return names.map((key) => {
    const variable = set.find((candidate) => variableName(candidate) === key);
    const value = variable === undefined ? null : variableText(variable);
    return value !== null || removed.includes(key) ? { key, value } : { key };
  });
}
