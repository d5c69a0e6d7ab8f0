// Says which verbs would make the same difference to an object. It reads only the object before and after.

import { getOrCompute, memoizeWeak } from "../core/async/memoize.ts";
import { sameJson } from "../core/json/digest.ts";
import { at, type Json, textAt } from "../core/json/json.ts";
import { resourceName } from "../core/kube/kube.ts";
import type { SameEffect } from "../core/policy/edited.ts";
import type { Difference } from "../core/records/object-change.ts";
import { quarantinedAnnotation } from "../core/records/quality.ts";
import { changedKeys } from "../kubernetes/changed-keys.ts";
import { mayDelete } from "../kubernetes/may-delete.ts";
import { taintsOnlyIn } from "../kubernetes/taints.ts";
import { keyEffects, secretVariableEffects } from "./key-effects.ts";

/** The verbs for one difference. They are names for the same act, such as `suspend` and `pause`. */
export type Synonyms = readonly SameEffect[];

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
const annotation = (key: string): readonly string[] => ["metadata", "annotations", key];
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

/** The risks, the policy and each check of a freeze ask about the same change. */
const effectsOf = memoizeWeak((_: Difference) => new Map<string, readonly Synonyms[]>());

/** `typed` holds the values that somebody typed. Images, replicas and the like are in `equivalentCommands`. */
export function sameEffects(change: Difference, typed: string): readonly Synonyms[] {
  return getOrCompute(effectsOf(change), typed, () => findEffects(change, typed));
}

function findEffects(change: Difference, typed: string): readonly Synonyms[] {
  const { object, before, after } = change;
  const resource = resourceName(object);
  // Workloads may refer to a new ConfigMap already, as to one that was deleted a moment ago.
  if (before === null && resource === "configmaps") return keyEffects(change, typed).map((effect) => [effect]);
  if (before === null) return secretVariableEffects(change, typed).map((effect) => [effect]);
  if (after === null) return resource === "nodes" ? [[toEffect("cordon"), toEffect("drain")]] : [];

  const ofFields = fields
    .filter(({ of, path }) => of.test(resource) && !sameJson(at(before, ...path), at(after, ...path)))
    .map(({ path, verbs, whenOff = verbs }) => (at(after, ...path) ? verbs : whenOff))
    .map((verbs) => verbs.flatMap((verb) => [toEffect(verb), ...withArguments(verb, change)]));
  const others = [...taintVerbs(change), ...(mayDelete(change) ? ["delete"] : [])].map(toEffect);
  return [...ofFields, ...[...others, ...keyEffects(change, typed)].map((effect) => [effect])];
}

function toEffect(verb: string): SameEffect {
  const unknown = unknownArgs[verb];
  return unknown === undefined ? { verb } : { verb, unknownArgs: unknown };
}

/** A rule may restrict these verbs only with certain arguments. */
function withArguments(verb: string, { before, after }: Difference): readonly SameEffect[] {
  const changed = (field: string): readonly string[] =>
    changedKeys(at(before, "spec", field), at(after, "spec", field));
  if (verb === "switch")
    return changed("selector").map((key) => ({
      verb,
      args: { label: `${key}=${textAt(after, "spec", "selector", key)}` },
    }));
  return verb === "promote" && changed("strategy").length > 0 ? [{ verb, args: { full: "" } }] : [];
}

function taintVerbs({ before, after }: Difference): readonly string[] {
  const has = (taints: readonly Json[], effect: RegExp): boolean =>
    taints.some((taint) => effect.test(textAt(taint, "effect")));

  const verbs: string[] = [];
  if (has(taintsOnlyIn(after, before), /^No/)) verbs.push("cordon");
  if (has(taintsOnlyIn(after, before), /^NoExecute/)) verbs.push("drain");
  if (has(taintsOnlyIn(before, after), /^No/)) verbs.push("uncordon");
  return verbs;
}
