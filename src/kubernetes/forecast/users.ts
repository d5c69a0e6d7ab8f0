// Finds who uses a ConfigMap, a Secret, a claim or an account that changes or goes, and who can't start without it.

import type { V1ConfigMap } from "@kubernetes/client-node";
import { at, type Kube, mapAt, textAt } from "../../core/kube/fields.ts";
import { type KubeObject, resourceName } from "../../core/kube/kube.ts";
import type { ArgoRollout } from "../../core/kube/shapes.ts";
import { formatList } from "../../core/text/format-list.ts";
import { plural } from "../../core/text/plural.ts";
import { podOf, workloadResources } from "../affected/workloads.ts";
import { changedKeys } from "../changed-keys.ts";
import { hasEnded, isListedElsewhere } from "../config-maps/pod-owners.ts";
import { controllerReference } from "../gitops/claimed-owners.ts";
import { willReload } from "../reloader.ts";
import { type Finding, type Known, risk, touched, unlisted, type Write } from "./finding.ts";
import { isRecreated, isReferred, listReferences, type Reference, readsAnyKey } from "./references.ts";
import { asKnown, capitalize, type Listing, type Scope, type Surroundings } from "./surroundings.ts";

interface User {
  readonly found: Known;
  readonly pod: KubeObject;
}

type Named = Pick<Reference, "resource" | "name">;

const valuesOf = (object: Kube<V1ConfigMap> | null): KubeObject => ({
  ...mapAt(object, "data"),
  ...mapAt(object, "binaryData"),
});

export async function checkUsers(around: Surroundings, write: Write): Promise<readonly Finding[]> {
  const resource = resourceName(write.object);
  if (!isReferred(resource) || write.before === null) return [];

  const named = { resource, name: write.object.name };
  const keys = changedKeys(valuesOf(write.before), valuesOf(write.after));
  if (write.after === null ? isRecreated(named) : keys.length === 0) return [];

  const { users, gaps } = await listUsers(around, write.object);
  const affected = write.after === null ? usersOfDeleted(write, users, named) : usersOfKeys(around, write, users, keys);
  return [...sayWhoCannotStart(around, write, users, named), ...affected, ...unlisted(write, gaps)];
}

/** All that runs pods after the plan. A pod counts only if nothing else stands for it. */
async function listUsers(
  around: Surroundings,
  scope: Scope,
): Promise<{ users: readonly User[] } & Pick<Listing, "gaps">> {
  const { cluster, namespace } = scope;
  const { items, gaps } = await around.next({ cluster, namespace }, [...workloadResources, "jobs.batch", "pods"]);
  const deployments = new Map(items.filter(({ kind }) => kind.kind === "Deployment").map((one) => [one.name, one]));

  const users = items.filter(standsForPods).map((found) => {
    const rollout: Kube<ArgoRollout> = found.live.object;
    const holder = deployments.get(textAt(rollout, "spec", "workloadRef", "name")) ?? found;
    return { found, pod: podOf(holder.live.object) };
  });
  return { users, gaps };
}

function standsForPods({ kind, live: { object } }: Known): boolean {
  if (kind.kind === "Pod") return !isListedElsewhere(object) && !hasEnded(object);
  return kind.kind !== "Job" || (!hasEnded(object) && at(controllerReference(object), "kind") !== "CronJob");
}

const referencesTo = ({ pod }: User, { resource, name }: Named): readonly Reference[] =>
  listReferences(pod).filter((reference) => reference.resource === resource && reference.name === name);

function usersOfDeleted(write: Write, users: readonly User[], named: Named): readonly Finding[] {
  // `kubernetes/affected/` lists who runs as an account.
  if (named.resource === "serviceaccounts") return [];
  return users.filter((user) => referencesTo(user, named).length > 0).map(({ found }) => touched(write, found));
}

function usersOfKeys(
  around: Surroundings,
  write: Write,
  users: readonly User[],
  keys: readonly string[],
): readonly Finding[] {
  const isSecret = resourceName(write.object) === "secrets";
  const named: Named = { resource: isSecret ? "secrets" : "configmaps", name: write.object.name };

  return users.flatMap((user): readonly Finding[] => {
    const { found, pod } = user;
    const candidate = { object: found.live.object, template: pod, isUser: referencesTo(user, named).length > 0 };
    const isReloaded = !isSecret && found.kind.kind !== "Pod" && willReload(candidate, write.after ?? {});
    if (!isReloaded) return readsAnyKey(pod, named, keys) ? [touched(write, found)] : [];
    if (found.kind.group === "batch") return [touched(write, found, { countsAs: [{ verb: "run" }] })];

    const says = `Reloader replaces every pod of ${around.title(found)}.`;
    return [
      touched(write, found, { countsAs: [{ verb: "restart" }] }),
      risk(write, { kind: "all-pods-restart", level: "low", says }, found),
    ];
  });
}

function sayWhoCannotStart(
  around: Surroundings,
  write: Write,
  users: readonly User[],
  named: Named,
): readonly Finding[] {
  const left = valuesOf(write.after);
  const removed = Object.keys(valuesOf(write.before)).filter((key) => !Object.hasOwn(left, key));
  const neededKeys = (user: User): readonly string[] =>
    referencesTo(user, named).flatMap(({ isRequired, keys }) =>
      isRequired ? keys.filter((key) => removed.includes(key)) : [],
    );
  const isHarmed = (user: User): boolean =>
    write.after === null ? referencesTo(user, named).some(({ isRequired }) => isRequired) : neededKeys(user).length > 0;

  const harmed = users.filter(isHarmed);
  if (harmed.length === 0) return [];

  const keys = [...new Set(harmed.flatMap(neededKeys))];
  const part = write.after === null ? "" : `the ${plural(keys.length, "key")} ${formatList(keys, 4)} of `;
  const who = capitalize(around.titles(harmed.map(({ found }) => found)));
  const needs = harmed.length === 1 ? "needs" : "need";
  const says = `${who} ${needs} ${part}${around.title(asKnown(write))}, so new pods can't start.`;
  return [risk(write, { kind: "cannot-start", level: "high", says })];
}
