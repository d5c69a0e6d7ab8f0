// Lists the verbs whose effect a changed object has. `changes/implied-verbs.ts` adds those that it finds in any plan.

import { sameJson } from "../../../core/json/digest.ts";
import { at, type Json, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { resourceName } from "../../../core/kube/kube.ts";
import type { Assignment, SameEffect } from "../../../core/policy/edited.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { formatKeyValues } from "../../../core/verbs/key-values.ts";
import { quarantinedAnnotation } from "../../../features/quality/model/dataset.ts";
import { hpaResource, readBounds, scaledObjectResource } from "../../../kubernetes/autoscalers/bounds.ts";
import { valueAt } from "../../../kubernetes/edits.ts";
import { listTemplateContainers } from "../edits/containers.ts";
import { changedNames, type EnvChange } from "../env/changes.ts";
import { listEnv, variableText, withName } from "../env/variables.ts";
import { toAssignment } from "./edits.ts";
import { taintsOnlyIn } from "./taints.ts";

interface Field {
  /** Matches `RESOURCE.GROUP`. */
  readonly of: RegExp;
  readonly path: readonly string[];
  readonly verbs: readonly string[];
  /** The verbs if the field is removed or false, where they differ. */
  readonly whenOff?: readonly string[];
}

const flux = /\.fluxcd\.io$/;
const argoApp = /^application(?:set)?s\.argoproj\.io$/;
const annotation = (key: string) => ["metadata", "annotations", key];
const suspends = ["suspend", "pause"];
const unsuspends = ["unsuspend", "resume"];

const fields: readonly Field[] = [
  { of: /\.apps$|^rollouts\./, path: ["spec", "template"], verbs: ["restart"] },
  { of: /^cronjobs\./, path: ["spec", "jobTemplate"], verbs: ["restart"] },
  { of: /\.batch$/, path: ["spec", "suspend"], verbs: ["pause"], whenOff: ["resume"] },
  { of: /^cronjobs\./, path: annotation(quarantinedAnnotation), verbs: ["quarantine"], whenOff: ["unquarantine"] },
  { of: /^rollouts\./, path: ["spec", "paused"], verbs: [], whenOff: ["promote"] },
  { of: /^rollouts\./, path: ["spec", "strategy"], verbs: ["promote", "resume"] },
  { of: flux, path: ["spec", "suspend"], verbs: suspends, whenOff: unsuspends },
  ...["requestedAt", "forceAt", "resetAt"].map((key) => ({
    of: flux,
    path: annotation(`reconcile.fluxcd.io/${key}`),
    verbs: ["sync"],
  })),
  { of: argoApp, path: ["operation"], verbs: ["sync"] },
  { of: argoApp, path: ["spec", "syncPolicy", "automated"], verbs: [...suspends, ...unsuspends], whenOff: suspends },
  { of: argoApp, path: annotation("argocd.argoproj.io/skip-reconcile"), verbs: suspends, whenOff: unsuspends },
  { of: /^externalsecrets\./, path: [], verbs: ["refresh"] },
  { of: /^certificates\.cert-manager/, path: ["spec"], verbs: ["renew"] },
  { of: /^services$/, path: ["spec", "selector"], verbs: ["switch"] },
  { of: /^(?:httproutes|virtualservices)\./, path: ["spec"], verbs: ["canary"] },
  {
    of: /\.sparkoperator\./,
    path: ["spec", "suspend"],
    verbs: ["spark suspend", "pause"],
    whenOff: ["spark resume", "resume"],
  },
  { of: /^sparkapplications\./, path: ["spec"], verbs: ["spark rerun", "run", "delete"] },
];

/** A changed route may send any share to any backend, without a check. A taint evicts any pod, whatever it loses. */
const unknownArgs: Readonly<Record<string, readonly string[]>> = {
  canary: ["backend", "steps", "every", "maxErrors", "minRequests", "instance"],
  drain: ["deleteEmptydirData", "force"],
  sync: ["noFetch"],
};

/** Pure. `typed` is the patch's text. */
export function sameEffects(change: PreviewedChange, typed: string): readonly SameEffect[] {
  const { object, before, after } = change;
  const verbs = fields
    .filter(({ of, path }) => of.test(resourceName(object)) && !sameJson(at(before, ...path), at(after, ...path)))
    .flatMap(({ path, verbs, whenOff = verbs }) => (at(after, ...path) ? verbs : whenOff));
  return [
    ...[...verbs, ...taintVerbs(change)].map((verb) => ({
      verb,
      ...(unknownArgs[verb] && { unknownArgs: unknownArgs[verb] }),
    })),
    ...verbs.flatMap((verb) => typedArgs(verb, change).map((args) => ({ verb, args }))),
    ...(mayDelete(change) ? [{ verb: "delete" }] : []),
    ...[...containerEffects(change, typed), ...keyEffects(change, typed)].filter(({ sets }) => sets?.length !== 0),
  ];
}

/** A rule may restrict these verbs only with certain arguments. */
function typedArgs(verb: string, { before, after }: PreviewedChange): readonly Readonly<Record<string, string>>[] {
  const changed = (field: string) => changedKeys(at(before, "spec", field), at(after, "spec", field));
  if (verb === "switch")
    return changed("selector").map((key) => ({ label: `${key}=${textAt(after, "spec", "selector", key)}` }));
  return verb === "promote" && changed("strategy").length > 0 ? [{ full: "" }] : [];
}

function taintVerbs({ before, after }: PreviewedChange): readonly string[] {
  const has = (taints: readonly Json[], effect: RegExp) => taints.some((taint) => effect.test(textAt(taint, "effect")));
  return [
    ...(has(taintsOnlyIn(after, before), /^No/) ? ["cordon"] : []),
    ...(has(taintsOnlyIn(after, before), /^NoExecute/) ? ["drain"] : []),
    ...(has(taintsOnlyIn(before, after), /^No/) ? ["uncordon"] : []),
  ];
}

/** The cluster deletes an object whose owner is missing or whose time is over, and ends a deletion without finalizers. */
function mayDelete({ before, after }: PreviewedChange): boolean {
  const isSet = (...path: string[]) =>
    at(after, ...path) !== undefined && !sameJson(at(before, ...path), at(after, ...path));
  const finalizers = (object: Json) => listAt(object, "metadata", "finalizers").length;
  const isReleased = textAt(before, "metadata", "deletionTimestamp") !== "" && finalizers(after) < finalizers(before);
  return isReleased || isSet("metadata", "ownerReferences") || isSet("spec", "ttlSecondsAfterFinished");
}

const changedKeys = (before: Json | undefined, after: Json | undefined): readonly string[] =>
  Object.keys({ ...mapAt(before), ...mapAt(after) }).filter((key) => !sameJson(at(before, key), at(after, key)));

export const listEnvChanges = (change: PreviewedChange): readonly EnvChange[] =>
  listTemplateContainers(mapAt(change.after)).map((chosen) => {
    const before = listEnv(valueAt(change.before, chosen.path));
    const after = listEnv(chosen.container);
    return { ...chosen, before, after, changed: changedNames(before, after) };
  });

const toQuantity = (key: string, value: Json | undefined): Assignment => ({
  key,
  value: value === undefined ? null : String(value),
  isQuantity: true,
});

const formatPairs = (sets: readonly Assignment[]): string =>
  formatKeyValues(sets.map(({ key, value = "" }) => ({ key, value })));

function containerEffects(change: PreviewedChange, typed: string): readonly SameEffect[] {
  return listEnvChanges(change).flatMap(({ name, path, container, after, changed }) => {
    const old = valueAt(change.before, path);
    const sets = changed.map((key) => {
      const variable = withName(after, key).at(-1);
      return toAssignment(key, variable && (variableText(variable) ?? variable), typed);
    });
    const resources = ["requests", "limits"].map((side) => {
      const amounts = at(container, "resources", side);
      const own = changedKeys(at(old, "resources", side), amounts).map((key) => toQuantity(key, at(amounts, key)));
      const args = { container: name, [side]: own.map(({ key, value }) => `${key}=${value ?? 0}`).join() };
      return { verb: "set resources", args, sets: own.map((one) => ({ ...one, key: `${side}.${one.key}` })) };
    });
    // The keys of `envFrom` are not known.
    const imports = sameJson(at(old, "envFrom"), at(container, "envFrom"))
      ? []
      : [{ verb: "set env", args: { container: name } }];
    return [
      { verb: "set env", args: { container: name, variables: formatPairs(sets) }, sets },
      ...imports,
      ...resources,
    ];
  });
}

function keyEffects({ object, before, after }: PreviewedChange, typed: string): readonly SameEffect[] {
  const resource = resourceName(object);
  if (resource === "configmaps") {
    const sets = ["data", "binaryData"].flatMap((part) =>
      changedKeys(at(before, part), at(after, part)).map((key) =>
        toAssignment(key, at(after, part, key), part === "data" ? typed : ""),
      ),
    );
    return [{ verb: "set config", args: { data: formatPairs(sets) }, sets }];
  }
  const isAutoscaler = resource === hpaResource || resource === scaledObjectResource;
  if (!isAutoscaler && resource !== "persistentvolumeclaims") return [];
  const read = (state: Json): Json =>
    isAutoscaler
      ? { ...readBounds(mapAt(state)) }
      : { size: textAt(state, "spec", "resources", "requests", "storage") };
  const sets = changedKeys(read(before), read(after)).map((key) => toQuantity(key, at(read(after), key)));
  const args = Object.fromEntries(sets.map(({ key, value }) => [key, String(value)]));
  return [{ verb: isAutoscaler ? "autoscale" : "expand", args, sets }];
}
