// Revokes the items of an access review that nobody answered by the deadline.
// The review's requester must be allowed to revoke them, but the bot does not act as that person.

import { noSuchGrant } from "../../changes/grants/hand-over.ts";
import { newRequestId, type RequestId } from "../../core/ids.ts";
import { exactName, type Locator } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import { objectChanges } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, withHint } from "../../core/refusal.ts";
import { markDelivery } from "../../dispatch/api/audit.ts";
import { buildQuestion, decideNow, refuseDenied, withIncidents } from "../../dispatch/api/policy.ts";
import { questionOfRead } from "../../dispatch/api/reads.ts";
import { createRequest } from "../../dispatch/api/requests.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import type { AccessReview, AccessReviewItem } from "../access/model/access-review.ts";
import { checkMayEndGrant } from "../access/model/may-end.ts";
import { isRequestApprover } from "../access/port.ts";
import { changeGrant } from "../access/store-grant.ts";
import { invokeStep, planStep } from "../runbooks/plan-step.ts";

interface UnansweredItem {
  readonly handling: CommandDeps;
  readonly campaign: AccessReview;
  readonly item: AccessReviewItem;
}

const deletionReason = ({ id }: AccessReviewItem): string => `access review ${id}: nobody answered in time`;

/** The bot ends the grant by itself, as it ends one that expires. */
export async function endUnansweredGrant(
  { handling, campaign, item }: UnansweredItem,
  person: Person,
  id: RequestId,
): Promise<Refusal | null> {
  const { deps } = handling;
  const now = deps.clock.now();
  const grant = await deps.store.grants.get(id);
  if (grant === null) return noSuchGrant(id);
  const command = { verb: "revoke", typed: { grant: id }, cluster: null, namespace: null };
  const found = await invokeStep(handling, command, { person, requestedAt: now, channelId: campaign.channelId });
  if (isRefusal(found)) return found;
  const decision = await decideNow(deps, questionOfRead(deps.clusters, found.invoked, { person, now, dryRun: false }));
  if (isRefusal(decision)) return decision;
  if (decision.kind === "deny") return refuseDenied(decision, command);
  const refusal = checkMayEndGrant(
    grant,
    "revoked",
    { person, isApprover: await isRequestApprover(deps, id, person) },
    deps.inForce().access,
  );
  // The original message names the holder, and the grant may be private.
  if (refusal !== null)
    return withHint(`An access admin can: \`/ops revoke ${id}\``, {
      ...refusal,
      message: `${person.name} may not end ${id}.`,
    });
  const ending = await changeGrant(deps, id, { kind: "end", how: "revoked", by: null, reason: deletionReason(item) });
  return isRefusal(ending) && ending.code !== "already-so" ? ending : null;
}

/** `person` runs as the unattended account. The votes for the review do not count for the deletion. */
export async function deleteUnansweredBinding(
  { handling, campaign, item }: UnansweredItem,
  person: Person,
  binding: Locator,
): Promise<Refusal | null> {
  const { deps } = handling;
  const [now, reason, { channelId }] = [deps.clock.now(), deletionReason(item), campaign];
  const commandContext = { person, requestedAt: now, channelId, requestId: newRequestId(deps.random), reason };
  const command = { verb: "delete", typed: { target: exactName(binding) }, cluster: null, namespace: null };
  const found = await invokeStep(handling, command, commandContext);
  if (isRefusal(found)) return found;
  const { invoked } = found;
  const digestKey = Buffer.from(deps.random(32)).toString("base64url");
  const plan = await planStep(deps, found, { commandContext, digestKey });
  if (isRefusal(plan)) return plan;
  const { runsAs: _, ...requester } = person;
  const cluster = requireCluster(handling.portsFor(requester, invoked.action).clusters, binding.cluster);
  if (isRefusal(cluster)) return cluster;
  for (const { call } of objectChanges(plan.changes)) {
    const refusal = await cluster.mayWrite(call);
    if (refusal !== null) return refusal;
  }
  const baseQuestion = await buildQuestion(deps, invoked, plan, { person, now, dryRun: false, reason });
  const question = await withIncidents(deps, baseQuestion, undefined);
  if (isRefusal(question)) return question;
  const decision = await decideNow(deps, question);
  if (isRefusal(decision)) return decision;
  if (decision.kind === "deny") return refuseDenied(decision, command);
  const deliveryKey = `campaign:${item.id}:unanswered`;
  const account = deps.inForce().schedules?.account ?? "";
  const created = await createRequest(deps, {
    invoked,
    plan,
    question,
    decision,
    commandContext,
    reason,
    digestKey,
    deliveryKey,
    authors: [],
    askedIn: { channelId, ts: null },
    step: {
      under: { request: campaign.request, met: null, step: item.id, account, why: "No reviewer answered in time." },
      claim: (tx) => markDelivery(tx, deliveryKey, deps.clock),
    },
  });
  return isRefusal(created) ? created : null;
}
