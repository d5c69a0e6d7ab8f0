// Revokes an item of an access review by running `revoke` or `delete` in the reviewer's name.
// The review adds no right of its own.

import type { RequestId } from "../../core/ids.ts";
import { fullName, typedName } from "../../core/kube/kube.ts";
import { notice } from "../../core/messages/notice.ts";
import type { Person } from "../../core/person.ts";
import {
  type AccessReview,
  type AccessReviewItem,
  isRevoking,
  type ReviewedAccess,
} from "../../core/records/access-review.ts";
import { postTo } from "../../core/records/outbox.ts";
import { isOver, type Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { visible } from "../../core/text/visible.ts";
import { sentence } from "../../core/verbs/command-text.ts";
import { checkSamePerson } from "../../dispatch/decide/requester.ts";
import { unattendedIdentity } from "../../dispatch/decide/unattended.ts";
import { replyAs } from "../../dispatch/handle.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";
import { parse } from "../../dispatch/parse/parse.ts";
import { clusterOf } from "../../kubernetes/live/live.ts";
import { bindingDigest } from "./model/gather.ts";
import { recordItem, storeAccessReview, storedAccessReview, withItem } from "./stored.ts";
import { deleteUnanswered, endUnanswered } from "./unanswered.ts";

type Result = Pick<AccessReviewItem, "state" | "request" | "says">;

interface Revoking {
  readonly handling: CommandDeps;
  readonly campaign: AccessReview;
  readonly item: AccessReviewItem;
  readonly answer: NonNullable<AccessReviewItem["answer"]>;
}

const pending: Result = { state: "revocation not confirmed" };
const pollIntervalMs = 30_000;
const transientCodes: readonly Refusal["code"][] = [
  "busy",
  "cluster-unreachable",
  "identity-unknown",
  "freezes-unknown",
];

export async function advanceRevocation(
  handling: CommandDeps,
  review: AccessReview,
  of: { readonly id: string; readonly at: number },
): Promise<undefined | { readonly againAt: number }> {
  const { deps } = handling;
  const isIt = (one: AccessReviewItem): boolean => one.id === of.id && one.answer?.at === of.at && isRevoking(one);
  const item = review.items.find(isIt);
  if (item?.answer === undefined) return undefined;
  const { access, answer } = item;
  const revoking = { handling, campaign: review, item, answer };
  const next = {
    ...item,
    ...(await (access.kind === "grant" ? endGrant(revoking, access.id) : deleteBinding(revoking, access))),
  };
  if (next.state !== item.state || next.request !== item.request) {
    await deps.store.transact(async (tx) => {
      const current = await storedAccessReview(tx);
      if (current === null || !current.items.some(isIt)) return;
      await recordItem(tx, next);
      const said = notice(next.state === "not revoked" ? "warn" : "info", [
        `${item.id} is ${isRevoking(next) ? "not revoked yet" : next.state}: ${visible(item.what)}. `,
        ...sentence(next.says ?? ""),
      ]);
      if (answer.by !== null)
        await tx.outbox.put(postTo(answer.by.userId, `campaign:${of.id}:${of.at}:${next.state}`, said));
      await storeAccessReview(deps, tx, withItem(current, next));
    });
    deps.nudge();
  }
  return isRevoking(next) ? { againAt: deps.clock.now() + pollIntervalMs } : undefined;
}

const refused = ({ code, message, hint }: Refusal): Result =>
  transientCodes.includes(code) ? pending : { state: "not revoked", says: `${message} ${hint}`.trim() };

async function endGrant(revoking: Revoking, id: RequestId): Promise<Result> {
  const state = async () => (await revoking.handling.deps.store.grants.get(id))?.state ?? "ended";
  if ((await state()) === "active") {
    const person = await revoker(revoking);
    if (isRefusal(person)) return refused(person);
    const refusal = await (revoking.answer.by === null
      ? endUnanswered(revoking, person, id)
      : type(revoking, person, `revoke ${id}`));
    if (refusal !== null && refusal.code !== "grant-over") return refused(refusal);
  }
  return (await state()) === "ended" ? { state: "revoked", says: "The grant has ended." } : pending;
}

async function deleteBinding(
  revoking: Revoking,
  { object, content }: Extract<ReviewedAccess, { kind: "binding" }>,
): Promise<Result> {
  const {
    handling: { deps },
    item,
    answer,
  } = revoking;
  // This also finds a request whose process died before it could record it.
  const requested = async (): Promise<Request | null> => {
    if (item.request !== undefined) return deps.store.requests.get(item.request);
    const all = await deps.store.requests.list({ object: fullName(object), limit: 20 });
    return all.find((one) => one.invocation.verb === "delete" && (one.createdAt >= answer.at || !isOver(one))) ?? null;
  };
  const earlier = await requested();
  if (earlier !== null || item.request !== undefined) return resultOf(earlier);
  const person = await revoker(revoking);
  if (isRefusal(person)) return refused(person);
  const cluster = clusterOf(deps.clusters.as({ kind: "person", person, role: null }), object.cluster);
  const live = isRefusal(cluster) ? cluster : await cluster.read(object);
  if (isRefusal(live)) return refused(live);
  if (live === null) return { state: "revoked", says: "The binding is gone." };
  const command = `delete ${typedName(object)}`;
  if (bindingDigest(live) !== content)
    return {
      state: "not revoked",
      says: `The binding changed after the review began. To delete it as it is now: \`/ops ${command}\``,
    };
  // RBAC allows spaces and quotes in names. In a command they could name another object.
  if (!/^[\w.:@-]+$/.test(object.name))
    return { state: "not revoked", says: "Its name can't be typed in a command. Delete it with kubectl." };
  const refusal = await (answer.by === null
    ? deleteUnanswered(revoking, person, object)
    : type(revoking, person, command));
  return refusal === null ? resultOf(await requested()) : refused(refusal);
}

function resultOf(request: Request | null): Result {
  if (request === null) return { state: "not revoked", says: "The bot found no request that deletes it." };
  const { id, state } = request;
  if (!isOver(request)) return { ...pending, request: id, says: `It waits for ${id}.` };
  return { state: state === "done" ? "revoked" : "not revoked", request: id, says: `${id} ended as ${state}.` };
}

async function revoker({ handling, campaign, item, answer }: Revoking): Promise<Person | Refusal> {
  if (answer.by === null && item.access.kind === "binding") return unattendedIdentity(handling.deps, campaign.by);
  const who = answer.by ?? campaign.by;
  const person = await handling.deps.people.person(who.userId);
  return isRefusal(person) ? person : (checkSamePerson(who, person) ?? person);
}

async function type(
  { handling, campaign, item, answer }: Revoking,
  person: Person,
  text: string,
): Promise<Refusal | null> {
  const command = parse(text, handling.deps.verbs);
  if (isRefusal(command)) return command;
  // Set after parsing, so that no word of a reason becomes a flag.
  const reason = `access review ${item.id}${answer.reason === "" ? "" : `: ${answer.reason}`}`;
  const parsed =
    command.action.kind === "own" ? { ...command, typed: { ...command.typed, reason } } : { ...command, reason };
  // Ending a grant twice is harmless, and a try that died halfway must not block the next one.
  const attempt = item.access.kind === "grant" ? handling.deps.clock.now() : answer.at;
  const origin = {
    account: person.account,
    channelId: campaign.channelId,
    threadTs: null,
    surface: answer.isPressed ? "button" : "slash",
    deliveryKey: `campaign:${item.id}:${attempt}`,
  } as const;
  const reply = await replyAs(handling, { origin, text, document: null }, { parsed, person });
  return reply.kind === "refusal" ? reply.refusal : null;
}
