// Creates a follow-up's ticket once, and then watches it until it is closed.

import type { Tx } from "../../../core/ports/store.ts";
import type { TrackerServer } from "../../../core/ports/systems.ts";
import type { Ticket, Tracker } from "../../../core/ports/tracker.ts";
import type { TicketFiling } from "../../../core/records/follow-up.ts";
import { detailOf, isRefusal, type Refusal } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { hourMs, minuteMs } from "../../../core/time/duration.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { IncidentFollowUp } from "../model/follow-up-listing.ts";
import { followUpId, ticketDraft } from "../model/follow-ups/format.ts";
import { type FollowUpStep, ticketSettleMs } from "../model/follow-ups/lifecycle.ts";
import { auditTimelineEntry, changeIncident } from "../record/store-step.ts";
import type { TaskHandler } from "../task-handler.ts";
import { applyFollowUpStep, parseFollowUpJob } from "./store.ts";

const pollMs = 15 * minuteMs;

interface TicketTask extends IncidentFollowUp {
  readonly deps: Deps;
  readonly filing: TicketFiling;
  readonly server: TrackerServer;
  /** The tracker's address and project. In another project, the same number means another ticket. */
  readonly to: string;
}

/** Only one job at a time calls a tracker, so that a hanging tracker does not block escalations. */
const busyTrackers = new WeakSet<Tracker>();
const pausedUntil = new WeakMap<Tracker, number>();

export const syncTicket: TaskHandler = async ({ deps }, incident, job) => {
  const { number, round } = parseFollowUpJob(job);
  const followUp = incident.followUps?.[number - 1];
  if (followUp?.filing?.round !== round || followUp.doneAt !== null) return undefined;
  const [server, config, now] = [deps.systems.tracker(), deps.inForce().incidents.tracker, deps.clock.now()];
  if (server === null || config === undefined) return { againAt: now + hourMs };
  const { tracker } = server;
  const resumeAt = pausedUntil.get(tracker) ?? 0;
  if (resumeAt > now) return { againAt: resumeAt };
  if (busyTrackers.has(tracker)) return { againAt: now + (followUp.ticket === null ? 1_000 : 10_000) };
  busyTrackers.add(tracker);
  try {
    const to = `${config.url.replace(/\/+$/, "")} ${config.project}`;
    return { againAt: now + (await advanceTicket({ deps, incident, followUp, filing: followUp.filing, server, to })) };
  } finally {
    busyTrackers.delete(tracker);
  }
};

/** This function and the steps below return how long the job waits, in milliseconds. */
async function advanceTicket(task: TicketTask): Promise<number> {
  const { deps, followUp, server, to } = task;
  const { sent } = task.filing;
  const now = deps.clock.now();
  if (sent !== null && sent.to !== to)
    return recordProblem(task, "Its ticket was sent to a tracker that is no longer configured.");
  if (followUp.ticket !== null) return pollTicket(task, followUp.ticket);
  // Search before the first create too, so that a tracker that is down fails on a read, whose outcome is certain.
  // The search starts an hour early, because the tracker's clock may differ from the bot's.
  const found = await server.tracker.find(
    ticketDraft(task, deps.inForce().incidents).marker,
    (sent?.at ?? now) - hourMs,
  );
  if (isRefusal(found)) return handleRefusal(task, found);
  if (found !== null) return recordFiled(task, found);
  if (sent !== null && now < sent.at + ticketSettleMs) return minuteMs;
  if (sent === null || !server.tracker.searchLags) return createTicket(task);
  return recordProblem(
    task,
    `${server.title} did not confirm the ticket. Look there. If it is missing: \`/ops followup ticket ${followUpId(task)}\``,
  );
}

async function createTicket(task: TicketTask): Promise<number> {
  const { deps, server, to } = task;
  const filing = { ...task.filing, sent: { at: deps.clock.now(), to } };
  const claimed = await updateFiling(task, async ({ incident, followUp }, tx) => {
    if (followUp.doneAt !== null || followUp.ticket !== null) return null;
    const text = `The bot sends follow-up ${followUpId(task)} to ${server.title} (${to}).`;
    await auditTimelineEntry(deps, tx, { kind: "follow-up", text }, { incident, actor: null });
    return { followUp: { ...followUp, filing } };
  });
  if (claimed === null) return minuteMs;
  const sending = { ...task, ...claimed, filing };
  const created = await server.tracker.create(ticketDraft(claimed, deps.inForce().incidents));
  if (created === "unknown") {
    // One lost answer usually resolves itself. If not, the owner is notified, even if they were notified before.
    if (task.filing.sent === null)
      await updateFiling(sending, ({ followUp }) => ({
        followUp: { ...followUp, filing: { ...filing, trouble: null } },
      }));
    return task.filing.sent === null
      ? minuteMs
      : recordProblem(sending, `${server.title} did not confirm the ticket. The bot keeps trying.`);
  }
  return isRefusal(created) ? handleRefusal(sending, created, task.filing.sent) : recordFiled(sending, created);
}

async function recordFiled(task: TicketTask, ticket: Ticket): Promise<number> {
  const filing = {
    ...task.filing,
    sent: task.filing.sent ?? { at: task.deps.clock.now(), to: task.to },
    trouble: null,
  };
  const message = `Follow-up ${followUpId(task)} is ${ticket.id} in ${task.server.title}.`;
  await updateFiling(task, ({ followUp }) =>
    followUp.ticket === null ? { followUp: { ...followUp, ticket, filing }, says: message } : null,
  );
  return pollMs;
}

async function pollTicket(task: TicketTask, ticket: Ticket): Promise<number> {
  const isClosed = await task.server.tracker.isClosed(ticket);
  if (isRefusal(isClosed)) return Math.max(pollMs, await handleRefusal(task, isClosed));
  if (!isClosed && task.filing.trouble === null) return pollMs;
  const message = `Follow-up ${followUpId(task)} is done: ${ticket.id} was closed in ${task.server.title}.`;
  await updateFiling(task, ({ followUp }) => {
    const next = { ...followUp, filing: { ...task.filing, trouble: null } };
    return isClosed && next.doneAt === null
      ? { followUp: { ...next, doneAt: task.deps.clock.now() }, says: message }
      : { followUp: next };
  });
  return pollMs;
}

/** A rate limit applies to all follow-ups. */
function handleRefusal(task: TicketTask, refusal: Refusal, sent = task.filing.sent): Promise<number> {
  const retryAfterMs = detailOf(refusal, "retry-after")?.waitMs;
  if (retryAfterMs !== undefined)
    pausedUntil.set(task.server.tracker, task.deps.clock.now() + Math.min(hourMs, retryAfterMs));
  return recordProblem(task, `${oneLine(refusal.message, 400)} The bot keeps trying.`, sent);
}

/** Lists and reminders show the problem. The owner of a missing ticket is notified once. */
async function recordProblem(task: TicketTask, message: string, sent = task.filing.sent): Promise<number> {
  const { deps, filing, server } = task;
  const now = deps.clock.now();
  const since = filing.trouble?.since ?? now;
  const isNewProblem = filing.trouble === null && task.followUp.ticket === null;
  if (message !== filing.trouble?.says || sent !== filing.sent)
    await updateFiling(task, ({ followUp }) => ({
      followUp: { ...followUp, filing: { ...filing, sent, trouble: { since, says: message } } },
      ...(isNewProblem
        ? {
            says: `Follow-up ${followUpId(task)} has no ticket yet. ${message}`,
            toOwner: `Your follow-up has no ticket in ${server.title} yet`,
          }
        : {}),
    }));
  return Math.min(hourMs, Math.max(minuteMs, now - since));
}

/** Compare-and-set on the filing, since another replica may have taken over the job. Returns null if nothing was stored. */
async function updateFiling(
  { deps, incident: { id }, followUp: { number }, filing }: TicketTask,
  decide: (entry: IncidentFollowUp, tx: Tx) => FollowUpStep | null | Promise<FollowUpStep | null>,
): Promise<IncidentFollowUp | null> {
  let stored: IncidentFollowUp | null = null;
  await changeIncident(deps, { id, actor: null }, async (incident, tx) => {
    const followUp = incident.followUps?.[number - 1];
    const step =
      followUp?.filing?.round === filing.round && followUp.filing.sent?.at === filing.sent?.at
        ? await decide({ incident, followUp }, tx)
        : null;
    stored = step === null ? null : { incident, followUp: step.followUp };
    return step === null ? null : applyFollowUpStep(deps, tx, incident, step);
  });
  return stored;
}
