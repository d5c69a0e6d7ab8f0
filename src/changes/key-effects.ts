// Says which keys a change sets, as `set env`, `set resources`, `set config`, `autoscale` or `expand` would.

import { sameJson } from "../core/json/digest.ts";
import { at, type Json, mapAt, textAt } from "../core/json/json.ts";
import { resourceName } from "../core/kube/kube.ts";
import type { Assignment, SameEffect } from "../core/policy/edited.ts";
import type { Difference } from "../core/records/object-change.ts";
import { isHiddenValue } from "../core/secrets/hidden-value.ts";
import { formatKeyValues, hasMask } from "../core/verbs/key-values.ts";
import { hpaResource, readBounds, scaledObjectResource } from "../kubernetes/autoscalers/bounds.ts";
import { changedKeys } from "../kubernetes/changed-keys.ts";
import { isScalar, valueAt } from "../kubernetes/edits.ts";
import { type EnvChange, listEnvChanges } from "../kubernetes/env/changes.ts";
import { listEnvFrom } from "../kubernetes/env/env-from.ts";
import { listSecretVariables } from "../kubernetes/env/risks.ts";
import { variableText, withName } from "../kubernetes/env/variables.ts";
import { configSourceEffects } from "./config-sources.ts";

/** A longer value is a file, which no rule spells out. */
const maxUntypedLength = 200;

const unknownVariables: SameEffect = { verb: "set env", sets: [], unknownArgs: ["variables"] };

type Assign = (key: string, value: Json | undefined) => Assignment;

/** `typed` holds the values that somebody typed. */
export function keyEffects(change: Difference, typed: string): readonly SameEffect[] {
  const assign: Assign = (key, value) => toAssignment({ key, value }, typed, change);
  const containers = listEnvChanges(change);
  const withRemoved = [...containers, ...listRemovedContainers(change)];

  const known = [
    ...withRemoved.map((env) => inContainer(env, variableEffect(env, assign))),
    ...containers.flatMap((env) => resourceEffects(change, env).map((effect) => inContainer(env, effect))),
    ...objectEffects(change, assign),
  ];
  const unknown = withRemoved
    .filter((env) => changesEnvFrom(change, env))
    .map((env) => inContainer(env, unknownVariables));
  return [...known.filter(({ sets }) => sets?.length !== 0), ...unknown, ...configSourceEffects(change)];
}

/** A new workload or pod takes variables from a Secret as `set env` would give them to an old one. */
export function secretVariableEffects(change: Difference, typed: string): readonly SameEffect[] {
  const assign: Assign = (key, value) => toAssignment({ key, value }, typed, change);
  const after = resourceName(change.object) === "pods" ? { spec: { template: change.after } } : change.after;

  return listEnvChanges({ before: null, after }).flatMap((env) => {
    const changed = listSecretVariables(env, new Map()).map(({ name }) => name);
    const takesAll = listEnvFrom(env.container).some(({ kind }) => kind === "Secret");
    const effects = [
      ...(changed.length > 0 ? [variableEffect({ ...env, changed }, assign)] : []),
      ...(takesAll ? [unknownVariables] : []),
    ];
    return effects.map((effect) => inContainer(env, effect));
  });
}

/** Otherwise a container under a new name could go without any variable. */
function listRemovedContainers({ before, after }: Difference): readonly EnvChange[] {
  return listEnvChanges({ before: null, after: before })
    .filter(({ path }) => valueAt(after, path) === undefined)
    .map((old) => ({ ...old, container: {}, before: old.after, after: [] }));
}

function changesEnvFrom({ before }: Difference, { path, container }: EnvChange): boolean {
  return !sameJson(at(valueAt(before, path), "envFrom"), at(container, "envFrom"));
}

function inContainer({ name }: EnvChange, effect: SameEffect): SameEffect {
  return { ...effect, args: { container: name, ...effect.args } };
}

/** A rule sees a value of a manifest as it sees a typed one, unless it may be a secret. */
function toAssignment(
  { key, value }: { readonly key: string; readonly value: Json | undefined },
  typed: string,
  { shown }: Difference,
): Assignment {
  if (value === undefined) return { key, value: null };
  if (!isScalar(value)) return { key };

  const text = String(value);
  if (typed.includes(text)) return { key, value: text };

  const isPlain = shown === undefined && text.length <= maxUntypedLength && !hasMask(text) && !isHiddenValue(key, text);
  return isPlain ? { key, value: text, isUntyped: true } : { key };
}

function toQuantity(key: string, value: Json | undefined): Assignment {
  return { key, value: value === undefined ? null : String(value), isQuantity: true };
}

/** Arguments enter the audit log, so they hold only typed values. */
function withPairs(verb: string, argument: string, sets: readonly Assignment[]): SameEffect {
  const pairs = sets.map(({ key, value = "", isUntyped }) => ({ key, value: isUntyped ? "" : value }));
  const effect = { verb, args: { [argument]: formatKeyValues(pairs) }, sets };
  return sets.some(({ isUntyped }) => isUntyped) ? { ...effect, unknownArgs: [argument] } : effect;
}

function variableEffect({ after, changed }: EnvChange, assign: Assign): SameEffect {
  const variables = changed.map((key) => {
    const variable = withName(after, key).at(-1);
    return assign(key, variable && (variableText(variable) ?? variable));
  });
  return withPairs("set env", "variables", variables);
}

function resourceEffects({ before }: Difference, { path, container }: EnvChange): readonly SameEffect[] {
  const old = valueAt(before, path);

  return ["requests", "limits"].map((side) => {
    const amounts = at(container, "resources", side);
    const own = changedKeys(at(old, "resources", side), amounts).map((key) => toQuantity(key, at(amounts, key)));
    const args = { [side]: own.map(({ key, value }) => `${key}=${value ?? 0}`).join() };
    return { verb: "set resources", args, sets: own.map((one) => ({ ...one, key: `${side}.${one.key}` })) };
  });
}

function objectEffects({ object, before, after }: Difference, assign: Assign): readonly SameEffect[] {
  switch (resourceName(object)) {
    case "configmaps": {
      const texts = changedKeys(at(before, "data"), at(after, "data")).map((key) =>
        assign(key, at(after, "data", key)),
      );
      const files = changedKeys(at(before, "binaryData"), at(after, "binaryData")).map((key) =>
        at(after, "binaryData", key) === undefined ? { key, value: null } : { key },
      );
      return [withPairs("set config", "data", [...texts, ...files])];
    }
    case hpaResource:
    case scaledObjectResource:
      return [withQuantities("autoscale", { ...readBounds(mapAt(before)) }, { ...readBounds(mapAt(after)) })];
    case "persistentvolumeclaims": {
      const read = (claim: Json): Json => ({ size: textAt(claim, "spec", "resources", "requests", "storage") });
      return [withQuantities("expand", read(before), read(after))];
    }
    default:
      return [];
  }
}

function withQuantities(verb: string, before: Json, after: Json): SameEffect {
  const sets = changedKeys(before, after).map((key) => toQuantity(key, at(after, key)));
  return { verb, args: Object.fromEntries(sets.map(({ key, value }) => [key, String(value)])), sets };
}
