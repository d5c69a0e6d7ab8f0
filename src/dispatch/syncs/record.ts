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

export interface Stopping extends StartedSync {
  readonly request: Request;
}

const codes = ["termination.intended", "termination.delayed", "termination.ended"] as const;
type Code = (typeof codes)[number];

export function recordIntent(deps: Deps, stopping: Stopping, how: "withdraw" | "terminate"): Promise<void> {
  const says = `The request has ended, so the bot ${how}s its sync.`;
  return withEarlier(deps, stopping, async (tx, earlier) => {
    if (!earlier.some(({ details }) => details.says === says))
      await record(deps, tx, stopping, { code: "termination.intended", says });
  });
}

/** `phase` is how the sync ended in Argo CD. It is empty if Argo CD shows no trace of it. */
export function recordEnd(deps: Deps, stopping: Stopping, phase: string): Promise<void> {
  const name = fullName(stopping.object);
  const says =
    phase === "Succeeded"
      ? `The sync of ${name} finished before the bot could stop it.`
      : `The sync of ${name} is stopped, and will not run later. Anything that it had applied stays.`;
  return withEarlier(deps, stopping, async (tx, earlier) => {
    // A sync that ended by itself needs no word.
    if (earlier.length === 0 || earlier.some(({ details }) => details.says === says)) return;
    await record(deps, tx, stopping, { code: "termination.ended", says });
    const said = notice("undo", [`${says} (${stopping.request.id})`]);
    await notify(tx, stopping, { key: `ended-${phase}`, said, isProblem: has(earlier, "termination.delayed") });
  });
}

export function recordDelay(deps: Deps, stopping: Stopping, why: string): Promise<void> {
  const { request, object } = stopping;
  const byHand = `To do it by hand: argocd app terminate-op ${object.namespace}/${object.name}`;
  const says = `The sync of ${fullName(object)} may still run, although ${request.id} has ended. ${why}`;
  return withEarlier(deps, stopping, async (tx, earlier) => {
    if (has(earlier, "termination.delayed")) return;
    await record(deps, tx, stopping, { code: "termination.delayed", says });
    const said = notice("stop", [`${says} The bot keeps trying to stop it. ${byHand}`]);
    await notify(tx, stopping, { key: "delayed", said, isProblem: true });
  });
}

export const hasIntent = async ({ store }: Deps, { request }: Stopping): Promise<boolean> =>
  (await store.audit.list({ request: request.id, code: "termination.intended", limit: 1 })).length > 0;

const has = (records: readonly AuditRecord[], wanted: Code): boolean => records.some(({ code }) => code === wanted);

/** The job is claimed by one process at a time, so nobody writes these events in between. */
async function withEarlier(
  { store }: Deps,
  { request }: Stopping,
  work: (tx: Tx, earlier: readonly AuditRecord[]) => Promise<void>,
): Promise<void> {
  const earlier = await store.audit.list({ request: request.id, codes, limit: 10 });
  await store.transact((tx) => work(tx, earlier));
}

function record(deps: Deps, tx: Tx, { request, object }: Stopping, { code, says }: { code: Code; says: string }) {
  const outcome = code === "termination.delayed" ? "failed" : "ok";
  const details = { object: fullName(object), says };
  return appendAudit(tx, requestEvent(code, request, { actor: null, outcome, details }), deps.channels.audit);
}

/** Notifies only where the request has already been shown, because it may belong to a private incident. */
async function notify(
  tx: Tx,
  { request }: Stopping,
  { key, said, isProblem }: { readonly key: string; readonly said: Message; readonly isProblem: boolean },
): Promise<void> {
  const { id, askedIn, card, requester } = request;
  for (const to of new Set([askedIn.channelId, ...(isProblem ? [card.channelId, requester.userId] : [])]))
    await tx.outbox.put({ ...postTo(to, `stop-sync:${id}:${key}:${to}`, said), request: id });
}
