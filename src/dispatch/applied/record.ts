// Keeps an applied release in step with its request, in the transaction of each transition. So a crash loses no member.

import { parseRequestId } from "../../core/ids.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Job, Tx } from "../../core/ports/store.ts";
import { hasLanded, isPartlyWritten } from "../../core/records/applied-progress.ts";
import {
  isOfKind,
  type Member,
  memberKey,
  type PlannedRelease,
  toSavedWrite,
} from "../../core/records/applied-release.ts";
import { objectChanges } from "../../core/records/plan.ts";
import { isOver, type Request, type StepRecord } from "../../core/records/request.ts";
import { hourMs } from "../../core/time/duration.ts";
import type { Deps } from "../deps.ts";

/** A manifest may hold the values of Secrets, so it is kept only for as long as somebody would try the rest. */
const manifestKeptMs = 24 * hourMs;

export async function syncAppliedRelease(tx: Tx, before: Request, request: Request): Promise<void> {
  const { applied } = request.plan;
  if (applied === undefined || request.execution === null) return;
  if (before.execution === null) return recordStart(tx, request, applied);

  const earlier = new Map(before.execution.steps.map(({ index, state }) => [index, state]));
  const steps = request.execution.steps.filter(({ index, state }) => earlier.get(index) !== state);
  const members = steps.flatMap((step) => memberAfter(request, step) ?? []);
  if (members.length > 0) await tx.appliedReleases.putMembers(applied.clusterUid, members);

  if (request.state === "done") await recordSucceededJobs(tx, request, () => true);
  else if (isOver(request) && isPartlyWritten(request)) await keepManifest(tx, request);
}

async function recordStart(tx: Tx, request: Request, applied: PlannedRelease): Promise<void> {
  const { clusterUid, name } = applied;
  const changes = objectChanges(request.plan.changes);
  const changed = new Set(changes.map(({ object }) => memberKey(object)));

  await tx.appliedReleases.removeMembers(clusterUid, applied.gone);
  await tx.appliedReleases.putMembers(
    clusterUid,
    applied.members.filter(({ key }) => !changed.has(key)),
  );
  await tx.appliedReleases.insert({
    request: request.id,
    release: { clusterUid, name },
    writes: changes.map((change) => toSavedWrite(applied, change)),
  });
}

/** An object joins with the intent to write it. A deleted one stays until the next apply finds it gone. */
function memberAfter({ plan }: Request, step: StepRecord): Member | null {
  const change = plan.changes[step.index];
  if (plan.applied === undefined || change?.kind !== "object" || change.operation === "delete") return null;
  const key = memberKey(change.object);
  const planned = plan.applied.members.find((member) => member.key === key);
  if (planned === undefined) return null;

  const member = { ...planned, uid: step.createdId ?? planned.uid };
  // The digest of a Secret that can't be read is the only sign that a lost call has landed.
  const isDigestTrue = member.kind === "Secret" && step.state !== "refused" && step.state !== "not-started";
  return isDigestTrue ? member : withoutDigest(member);
}

const withoutDigest = ({ digest: _, ...member }: Member): Member => member;

/** The digest keeps a Job from running again after its TTL. */
export async function recordSucceededJobs(
  tx: Tx,
  { plan, execution }: Request,
  hasSucceeded: (job: ObjectRef) => boolean,
): Promise<void> {
  const { applied } = plan;
  if (applied === undefined) return;

  const members = new Map(applied.members.map((member) => [member.key, member]));
  const jobs = (execution?.steps ?? []).filter(hasLanded).flatMap(({ index, createdId }) => {
    const change = plan.changes[index];
    const isJob = change?.kind === "object" && change.operation !== "delete" && isOfKind(change.object, "jobs.batch");
    const member = isJob && hasSucceeded(change.object) ? members.get(memberKey(change.object)) : undefined;
    return member === undefined ? [] : [{ ...member, uid: createdId ?? member.uid }];
  });
  await tx.appliedReleases.putMembers(applied.clusterUid, jobs);
}

async function keepManifest(tx: Tx, { id, invocation, endedAt }: Request): Promise<void> {
  const saved = await tx.appliedReleases.saved(id);
  if (saved === null) return;

  const continued = parseRequestId(invocation.args.continue ?? "");
  const args = continued === null ? invocation.args : (await tx.appliedReleases.saved(continued))?.args;
  if (args === undefined) return;

  await tx.appliedReleases.replace({ ...saved, args });
  const dueAt = (endedAt ?? 0) + manifestKeptMs;
  await tx.jobs.put({ id: `erase-manifest:${id}`, kind: "erase-manifest", request: id, dueAt });
}

export async function eraseManifest({ store }: Pick<Deps, "store">, { request }: Job): Promise<undefined> {
  await store.transact(async (tx) => {
    const stored = await tx.appliedReleases.saved(request);
    if (stored === null) return;
    const { args: _, ...saved } = stored;
    await tx.appliedReleases.replace(saved);
  });
}
