// Finds who uses a ConfigMap, a Secret, a claim or an account that comes, changes or goes, and who can't start without it.

import type { V1ConfigMap } from "@kubernetes/client-node";
import { type Kube, mapAt } from "../../core/kube/fields.ts";
import { type KubeObject, resourceName } from "../../core/kube/kube.ts";
import { formatList } from "../../core/text/format-list.ts";
import { plural } from "../../core/text/plural.ts";
import { workloadResources } from "../affected/workloads.ts";
import { changedKeys } from "../changed-keys.ts";
import { hasEnded, type PodOwner, toPodOwners } from "../config-maps/pod-owners.ts";
import { isRecreated, isReferred, listReferences, type Reference, readsAnyKey } from "../relations/references.ts";
import { isReloadedFor } from "../reloader.ts";
import { type Finding, type Known, risk, touched, unlisted, type Write } from "./finding.ts";
import { asKnown, capitalize, type Listing, type Scope, type Surroundings } from "./surroundings.ts";

interface User {
  readonly found: Known;
  readonly owner: PodOwner;
  readonly pod: KubeObject;
}

type Named = Pick<Reference, "resource" | "name">;

const valuesOf = (object: Kube<V1ConfigMap> | null): KubeObject => ({
  ...mapAt(object, "data"),
  ...mapAt(object, "binaryData"),
});

export async function checkUsers(around: Surroundings, write: Write): Promise<readonly Finding[]> {
  const resource = resourceName(write.object);
  if (!isReferred(resource)) return [];

  const named = { resource, name: write.object.name };
  const keys = changedKeys(valuesOf(write.before), valuesOf(write.after));
  if (write.after === null ? isRecreated(named) : keys.length === 0) return [];

  const { users, gaps } = await listUsers(around, write.object);
  if (write.before === null) return usersOfCreated(write, users, keys);

  const running = users.filter((user) => !isEndedJob(user));
  const affected =
    write.after === null ? usersOfDeleted(write, running, named) : usersOfKeys(around, write, users, keys);
  return [...sayWhoCannotStart(around, write, running, named), ...affected, ...unlisted(write, gaps)];
}

/** All that runs pods after the plan. A pod counts only if nothing else stands for it. */
async function listUsers(
  around: Surroundings,
  scope: Scope,
): Promise<{ users: readonly User[] } & Pick<Listing, "gaps">> {
  const { cluster, namespace } = scope;
  const { items, gaps } = await around.next({ cluster, namespace }, [...workloadResources, "jobs.batch", "pods"]);
  const byRef = new Map(items.map((found) => [found.live.ref, found]));

  const users = toPodOwners(items.map(({ live }) => live)).flatMap((owner): readonly User[] => {
    const found = byRef.get(owner.ref);
    return found === undefined ? [] : [{ found, owner, pod: owner.template }];
  });
  return { users, gaps };
}

/** Only Reloader runs such a Job again. */
const isEndedJob = ({ found }: User): boolean => found.kind.kind === "Job" && hasEnded(found.live.object);

const referencesTo = ({ pod }: User, { resource, name }: Named): readonly Reference[] =>
  listReferences(pod).filter((reference) => reference.resource === resource && reference.name === name);

function usersOfDeleted(write: Write, users: readonly User[], named: Named): readonly Finding[] {
  // `kubernetes/affected/` lists who runs as an account.
  if (named.resource === "serviceaccounts") return [];
  return users.filter((user) => referencesTo(user, named).length > 0).map(({ found }) => touched(write, found));
}

/** Those that refer to it already, as optional or in vain. Reloader restarts nothing for a new object. */
function usersOfCreated(write: Write, users: readonly User[], keys: readonly string[]): readonly Finding[] {
  const readers = users.filter((user) => !isEndedJob(user) && readsAnyKey(user.pod, namedByKeys(write), keys));
  return readers.map(({ found }) => touched(write, found));
}

function namedByKeys({ object }: Write): Named {
  return { resource: resourceName(object) === "secrets" ? "secrets" : "configmaps", name: object.name };
}

function usersOfKeys(
  around: Surroundings,
  write: Write,
  users: readonly User[],
  keys: readonly string[],
): readonly Finding[] {
  const named = namedByKeys(write);

  return users.flatMap((user): readonly Finding[] => {
    const { found, owner, pod } = user;
    const isReloaded = named.resource === "configmaps" && isReloadedFor(owner, write.after ?? {});
    if (!isReloaded) return !isEndedJob(user) && readsAnyKey(pod, named, keys) ? [touched(write, found)] : [];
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
