// Writes the audit events and messages about an Argo CD sync that the bot stops.
// The audit log is also the job's only memory.

import { fullName } from "../../core/kube/kube.ts";
import type { Message } from "../../core/messages/message.ts";
import { notice } from "../../core/messages/notice.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import { postTo } from "../../core/records/outbox.ts";
import type { Request } from "../../core/records/request.ts";
import { appendAudit } from "../append-audit.ts";
import { requestEvent } from "../audit-events.ts";
import type { Deps } from "../deps.ts";
import type { StartedSync } from "./started.ts";

export interface StopContext extends StartedSync {
  readonly request: Request;
}

/** A sync, or the Job of a command. */
type Stopped = Pick<StopContext, "request" | "object">;

const codes = ["termination.intended", "termination.delayed", "termination.ended"] as const;
type Code = (typeof codes)[number];

export function recordIntent(deps: Deps, context: StopContext, step: "withdraw" | "terminate"): Promise<void> {
  const message = `The request has ended, so the bot ${step}s its sync.`;
  return withStopHistory(deps, context, async (tx, earlier) => {
    if (!earlier.some(({ details }) => details.says === message))
      await recordStop(deps, tx, context, { code: "termination.intended", message });
  });
}

/** `phase` is how the sync ended in Argo CD. It is empty if Argo CD shows no trace of it. */
export function recordEnd(deps: Deps, context: StopContext, phase: string): Promise<void> {
  const name = fullName(context.object);
  const message =
    phase === "Succeeded"
      ? `The sync of ${name} finished before the bot could stop it.`
      : `The sync of ${name} is stopped, and will not run later. Anything that it had applied stays.`;
  return withStopHistory(deps, context, async (tx, earlier) => {
    // A sync that ended by itself needs no message.
    if (earlier.length === 0 || earlier.some(({ details }) => details.says === message)) return;
    await recordStop(deps, tx, context, { code: "termination.ended", message });
    const update = notice("undo", [`${message} (${context.request.id})`]);
    await notifyOfStop(tx, context, {
      key: `ended-${phase}`,
      said: update,
      isProblem: has(earlier, "termination.delayed"),
    });
  });
}

export function recordDelay(deps: Deps, context: StopContext, why: string): Promise<void> {
  const { request, object } = context;
  const byHand = `To do it by hand: argocd app terminate-op ${object.namespace}/${object.name}`;
  const message = `The sync of ${fullName(object)} may still run, although ${request.id} has ended. ${why}`;
  return withStopHistory(deps, context, async (tx, earlier) => {
    if (has(earlier, "termination.delayed")) return;
    await recordStop(deps, tx, context, { code: "termination.delayed", message });
    const said = notice("stop", [`${message} The bot keeps trying to stop it. ${byHand}`]);
    await notifyOfStop(tx, context, { key: "delayed", said, isProblem: true });
  });
}

export const hasIntent = async ({ store }: Deps, { request }: StopContext): Promise<boolean> =>
  (await store.audit.list({ request: request.id, code: "termination.intended", limit: 1 })).length > 0;

const has = (records: readonly AuditRecord[], expected: Code): boolean => records.some(({ code }) => code === expected);

/** The job is claimed by one process at a time, so nobody writes these events in between. */
export async function withStopHistory(
  { store }: Deps,
  { request }: Stopped,
  work: (tx: Tx, earlier: readonly AuditRecord[]) => Promise<void>,
): Promise<void> {
  const earlier = await store.audit.list({ request: request.id, codes, limit: 10 });
  await store.transact((tx) => work(tx, earlier));
}

export function recordStop(
  deps: Deps,
  tx: Tx,
  { request, object }: Stopped,
  { code, message }: { code: Code; message: string },
) {
  const outcome = code === "termination.delayed" ? "failed" : "ok";
  const details = { object: fullName(object), says: message };
  return appendAudit(tx, requestEvent(code, request, { actor: null, outcome, details }), deps.channels.audit);
}

/** Notifies only where the request has already been shown, because it may belong to a private incident. */
export async function notifyOfStop(
  tx: Tx,
  { request }: Stopped,
  { key, said, isProblem }: { readonly key: string; readonly said: Message; readonly isProblem: boolean },
): Promise<void> {
  const { id, askedIn, card, requester } = request;
  for (const to of new Set([askedIn.channelId, ...(isProblem ? [card.channelId, requester.userId] : [])]))
    await tx.outbox.put({ ...postTo(to, `stop-sync:${id}:${key}:${to}`, said), request: id });
}
