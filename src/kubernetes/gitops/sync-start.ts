// Tells from an app or a Flux source, before and after a write, whether its controller then fetches or syncs.

import { sameJson } from "../../core/json/digest.ts";
import { type AnyKind, at, type Kube, listAt, mapAt } from "../../core/kube/fields.ts";
import type { ArgoApp, ArgoAppSet } from "../../core/kube/gitops-shapes.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { changedKeys } from "../changed-keys.ts";
import { isArgo, syncsByItself } from "./app.ts";
import { isApplicationSet } from "./argo-owners.ts";
import { prunes } from "./cascade.ts";

interface States<T = KubeObject> {
  readonly before: T | null;
  readonly after: T | null;
}

const controllerKey = /(?:^|\.)(?:fluxcd\.io|argocd\.argoproj\.io)\//;

/** Flux and Argo CD take requests as annotations and labels. Only the keys of other domains are known to ask nothing. */
export function asksController({ before, after }: States<Kube<AnyKind>>): boolean {
  return (["annotations", "labels"] as const)
    .flatMap((part) => changedKeys(mapAt(before, "metadata", part), mapAt(after, "metadata", part)))
    .some((key) => controllerKey.test(key));
}

/** Whether the app deploys its source because of the write. */
export function startsSync(states: States): boolean {
  return startsOperation(states) || startsOwnSync(states);
}

/** An operation of Argo CD prunes only if it says so itself, whatever the app's automatic sync does. */
export function startsPruningSync(states: States): boolean {
  const app: Kube<ArgoApp> | null = states.after;
  if (startsOperation(states) && at(app, "operation", "sync", "prune") === true) return true;
  return startsOwnSync(states) && prunes(states.after ?? {});
}

function startsOperation({ before, after }: States<Kube<ArgoApp>>): boolean {
  const operation = at(after, "operation");
  return isArgo(after ?? {}) && Boolean(operation) && !sameJson(at(before, "operation"), operation);
}

function startsOwnSync({ before, after }: States): boolean {
  if (before === null || after === null) return false;
  if (isApplicationSet(after)) return ignoresLess({ before, after }) || asksController({ before, after });
  return syncsByItself(after) && (!syncsByItself(before) || asksController({ before, after }));
}

/** The set then resets its apps, which ends their suspensions. */
function ignoresLess({ before, after }: States<Kube<ArgoAppSet>>): boolean {
  const kept = listAt(after, "spec", "ignoreApplicationDifferences");
  return listAt(before, "spec", "ignoreApplicationDifferences").some(
    (rule) => !kept.some((other) => sameJson(rule, other)),
  );
}
