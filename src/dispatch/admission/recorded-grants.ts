// Confirms, by the store and the audit log, that a person holds a grant for recorded shells in a pod.

import type { RequestId } from "../../core/ids.ts";
import type { Store } from "../../core/ports/store.ts";
import type { Grant } from "../../core/records/access.ts";
import { parseIdentities } from "../../core/records/cluster-identity.ts";
import { effectChanges, type Plan } from "../../core/records/plan.ts";
import { callerRoleOf, findRecordedAccess, shellAccess } from "../../core/records/recorded-access.ts";
import { ruleCovers } from "../../kubernetes/who-can.ts";
import type { Deps } from "../deps.ts";
import { isApprovedDigest } from "./approved-digest.ts";
import { isActiveInLog } from "./grants.ts";

interface WantedShell {
  /** The holder's Slack user id. */
  readonly userId: string;
  readonly cluster: string;
  readonly namespace: string;
  readonly pod: string;
}

export interface RecordedGrant {
  readonly grant: Grant;
  /** The `role` of the caller, which gives the approved group. */
  readonly callerRole: string;
  /** The user name that was approved. A holder who has another by now gets no shell. */
  readonly clusterUser: string;
}

type GrantDeps = Pick<Deps, "store" | "clock">;

/** This is more grants than anybody holds at once. */
const limit = 200;

/** Of several grants, returns the one that ends last. */
export async function findRecordedGrant(deps: GrantDeps, wanted: WantedShell): Promise<RecordedGrant | null> {
  const held = await deps.store.grants.list({ states: ["active"], beneficiaryUserId: wanted.userId, limit });

  for (const grant of held.toSorted((a, b) => (b.endsAt ?? 0) - (a.endsAt ?? 0))) {
    const confirmed = await confirmGrant(deps, grant, wanted);
    if (confirmed !== null) return confirmed;
  }
  return null;
}

/** Like `findRecordedGrant`, but no other grant stands in for this one. */
export async function readRecordedGrant(
  deps: GrantDeps,
  id: RequestId,
  wanted: WantedShell,
): Promise<RecordedGrant | null> {
  const grant = await deps.store.grants.get(id);
  return grant === null ? null : confirmGrant(deps, grant, wanted);
}

/** Takes the holder, the namespace and the rules from the approved plan, so a role that was widened later adds nothing. */
async function confirmGrant(
  { store, clock }: GrantDeps,
  grant: Grant,
  { userId, cluster, namespace, pod }: WantedShell,
): Promise<RecordedGrant | null> {
  const now = clock.now();
  const isRunning = grant.state === "active" && now < (grant.endsAt ?? 0);
  // The cluster's name is the grant's, which follows a rename.
  if (!isRunning || grant.recordedIn?.cluster !== cluster) return null;

  const request = await store.requests.get(grant.id);
  const approved = findRecordedAccess(request?.plan.changes ?? []);
  const access = request?.plan.access;
  if (request === null || approved === null || access === undefined) return null;

  const isForHolder = access.beneficiary.userId === userId && approved.decidedAs.namespace === namespace;
  if (!isForHolder || !access.rules.some((rule) => ruleCovers(rule, shellAccess(namespace, pod)))) return null;

  if (await isOtherCluster(store, cluster, request.plan)) return null;
  if (!(await isApprovedDigest(store, request)) || !(await isActiveInLog(store, grant, now))) return null;

  return { grant, callerRole: callerRoleOf(approved.role), clusterUser: approved.user };
}

/** A binding stays behind when another cluster takes over the name. A recorded grant must not move on either. */
export async function isOtherCluster({ settings }: Store, cluster: string, { changes }: Plan): Promise<boolean> {
  const accepted = parseIdentities(await settings.get("cluster-identities")).get(cluster)?.uid ?? "";
  return accepted !== "" && accepted !== effectChanges(changes)[0]?.identity;
}
