// Finds out whether what a changed pod template newly refers to exists.

import { resourceName } from "../../core/kube/kube.ts";
import { distinct } from "../../core/lists.ts";
import { isBuiltInGroup } from "../../core/policy/built-in-groups.ts";
import { isRefusal } from "../../core/refusal.ts";
import { formatList } from "../../core/text/format-list.ts";
import { podOf } from "../affected/workloads.ts";
import { isRecreated, listReferences, type Reference, referredKinds } from "../relations/references.ts";
import { differs, type Finding, type Known, risk, unknown, type Write } from "./finding.ts";
import { keeperResources } from "./pods.ts";
import { asKnown, type Surroundings } from "./surroundings.ts";
import { valuesOf } from "./user-harms.ts";

export async function checkNewReferences(around: Surroundings, write: Write): Promise<readonly Finding[]> {
  const { object, before, after } = write;
  if (before === null || after === null || resourceName(object) === "pods") return [];

  const pods = { before: podOf(before), after: podOf(after) };
  if (!differs(pods, "spec")) return [];

  const known = new Set(listReferences(pods.before).map((reference) => JSON.stringify(reference)));
  const added = distinct(listReferences(pods.after)).filter(
    (reference) => reference.isRequired && !isRecreated(reference) && !known.has(JSON.stringify(reference)),
  );
  const findings = await Promise.all(added.map((reference) => checkExists(around, write, reference)));
  return findings.flat();
}

/** The requester wrote the name, so it may be repeated. */
async function checkExists(around: Surroundings, write: Write, reference: Reference): Promise<readonly Finding[]> {
  const { cluster, namespace } = write.object;
  const { resource, name } = reference;
  const what = `${referredKinds[resource]} ${name}`;
  const user = around.title(asKnown(write));

  const { items, gaps } = await around.next({ cluster, namespace, fieldSelector: `metadata.name=${name}` }, [resource]);
  const found = items.find((one) => one.name === name);
  if (found === undefined && gaps.length > 0)
    return [unknown(write, `${user} needs ${what}. The bot can't see whether it exists.`)];
  if (found === undefined && around.writes.some((other) => mayCreate(other, write, name)))
    return [
      unknown(write, `${user} needs ${what}, which does not exist yet. Another object of this change may create it.`),
    ];

  if (found !== undefined && resource === "secrets") return checkSecretKeys(around, write, found, reference);

  const key = found && (await findMissingKey(around, found, reference));
  if (found !== undefined && key === undefined) return [];

  const lack = key === undefined ? "does not exist" : `has no key ${key}`;
  const says = `${what} ${lack}, so the new pods of ${user} can't start.`;
  return [risk(write, { kind: "cannot-start", level: "high", says })];
}

/** An ExternalSecret or a Certificate names its Secret, an operator names it after its resource, and a hook may do anything. */
function mayCreate({ object, before, after }: Write, user: Write, name: string): boolean {
  const resource = resourceName(object);
  const isNear = object.cluster === user.object.cluster && object.namespace === user.object.namespace;
  if (after === null || !isNear || keeperResources.includes(resource)) return false;
  if (resource === "jobs.batch") return before === null;

  const isNamed = (before === null && name.startsWith(object.name)) || JSON.stringify(after).includes(`"${name}"`);
  return isNamed && !isBuiltInGroup(object.kind.group);
}

/** The forecast reads no Secret for its keys. They are known only if the plan writes it. */
function checkSecretKeys(
  around: Surroundings,
  write: Write,
  found: Known,
  { name, keys }: Reference,
): readonly Finding[] {
  const written = valuesOf(around.writeOf(found)?.after ?? null);
  const unseen = keys.filter((key) => !Object.hasOwn(written, key));
  if (unseen.length === 0) return [];

  const user = around.title(asKnown(write));
  return [unknown(write, `New pods of ${user} start only if Secret ${name} has ${formatList(unseen, 4)}.`)];
}

/** Lists hold no data. */
async function findMissingKey(
  around: Surroundings,
  found: Known,
  { resource, keys }: Reference,
): Promise<string | undefined> {
  if (resource !== "configmaps" || keys.length === 0 || found.isHidden === true) return undefined;

  const read = around.writeOf(found)?.after ?? (await around.reader.clusters.get(found.cluster)?.read(found.live.ref));
  if (read === undefined || read === null || isRefusal(read)) return undefined;

  const values = valuesOf(read);
  return keys.find((key) => !Object.hasOwn(values, key));
}
