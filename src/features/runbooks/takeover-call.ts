// Asks a run's approvers to take over its cleanup when that is refused for its requester.
import { stepTitle } from "../../changes/runbook.ts";
import { type Message, message } from "../../core/messages/message.ts";
import type { Tx } from "../../core/ports/store.ts";
import { approvingUsers } from "../../core/records/request.ts";
import type { Run } from "../../core/records/run.ts";
import { visible } from "../../core/text/visible.ts";
import { hourMs } from "../../core/time/duration.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { takeoverButton } from "./model/run-message.ts";

type Calling = Pick<Deps, "channels" | "clock">;

/** A person whose takeover fails must not be able to notify the approvers again and again. */
const quietMs = hourMs;

export async function callForTakeover(deps: Calling, tx: Tx, run: Run): Promise<void> {
  const says = visible(`${run.title}: run ${run.id} waits at step “${stepTitle(run.turn)}”. ${run.turn.says}`);
  const said = message(says, [
    { kind: "text", icon: "stop", text: [says] },
    { kind: "buttons", buttons: [takeoverButton(run)] },
  ]);
  const isFirst = await tx.seen.mark(`takeover:${run.id}`, deps.clock.now() + quietMs);
  await post(tx, run, said, isFirst ? await everybody(deps, tx, run) : takerOf(run));
}

export async function notifyOfFailedCleanup(deps: Calling, tx: Tx, run: Run): Promise<void> {
  const says = visible(`${run.title}: run ${run.id} failed. ${run.says}`);
  await post(tx, run, message(says, [{ kind: "text", icon: "stop", text: [says] }]), await everybody(deps, tx, run));
}

const takerOf = ({ takeover }: Run): readonly string[] => (takeover?.by ? [takeover.by.userId] : []);

/** The approvers may have left too, so their channel and the run's channel are also notified. */
async function everybody({ channels }: Calling, tx: Tx, run: Run): Promise<readonly string[]> {
  const approved = await tx.requests.get(run.request);
  return [channels.approvals, run.channelId, ...(approved === null ? [] : approvingUsers(approved)), ...takerOf(run)];
}

async function post(tx: Tx, run: Run, said: Message, places: readonly string[]): Promise<void> {
  for (const channelId of new Set(places))
    await tx.outbox.put({
      key: `takeover:${run.id}:${run.revision}:${channelId}`,
      living: false,
      to: { channelId, thread: null },
      message: said,
      request: run.request,
      lane: "answer",
    });
}
