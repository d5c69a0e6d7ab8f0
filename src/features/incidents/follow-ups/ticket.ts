// Creates a follow-up's ticket once, and then watches it until it is closed.

import type { Tx } from "../../../core/ports/store.ts";
import type { TrackerServer } from "../../../core/ports/systems.ts";
import type { Ticket, Tracker } from "../../../core/ports/tracker.ts";
import type { TicketFiling } from "../../../core/records/follow-up.ts";
import type { IncidentFollowUp } from "../../../core/records/follow-up-listing.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { hourMs, minuteMs } from "../../../core/time/duration.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { followUpId, ticketDraft } from "../model/follow-ups/format.ts";
import { type FollowUpStep, settleMs } from "../model/follow-ups/lifecycle.ts";
import { auditTimelineEntry, changeIncident } from "../record/store-step.ts";
import type { TaskHandler } from "../task-handler.ts";
import { asIncidentStep, parseFollowUpJob } from "./store.ts";

const pollMs = 15 * minuteMs;

interface Work extends IncidentFollowUp {
  readonly deps: Deps;
  readonly filing: TicketFiling;
  readonly server: TrackerServer;
  /** The tracker's address and project. In another project, the same number means another ticket. */
  readonly to: string;
}

/** Only one job at a time calls a tracker, so that a hanging tracker does not block escalations. */
const busy = new WeakSet<Tracker>();
const pausedUntil = new WeakMap<Tracker, number>();

export const syncTicket: TaskHandler = async ({ deps }, incident, job) => {
  const { number, round } = parseFollowUpJob(job);
  const followUp = incident.followUps?.[number - 1];
  if (followUp?.filing?.round !== round || followUp.doneAt !== null) return undefined;
  const [server, config, now] = [deps.systems.tracker(), deps.inForce().incidents.tracker, deps.clock.now()];
  if (server === null || config === undefined) return { againAt: now + hourMs };
  const { tracker } = server;
  const paused = pausedUntil.get(tracker) ?? 0;
  if (paused > now) return { againAt: paused };
  if (busy.has(tracker)) return { againAt: now + (followUp.ticket === null ? 1_000 : 10_000) };
  busy.add(tracker);
  try {
    const to = `${config.url.replace(/\/+$/, "")} ${config.project}`;
    return { againAt: now + (await advance({ deps, incident, followUp, filing: followUp.filing, server, to })) };
  } finally {
    busy.delete(tracker);
  }
};

/** This function and the steps below return how long the job waits, in milliseconds. */
async function advance(work: Work): Promise<number> {
  const { deps, followUp, server, to } = work;
  const { sent } = work.filing;
  const now = deps.clock.now();
  if (sent !== null && sent.to !== to)
    return recordProblem(work, "Its ticket was sent to a tracker that is no longer configured.");
  if (followUp.ticket !== null) return watch(work, followUp.ticket);
  // Search before the first call too. A tracker that is down then fails on a read, whose outcome is certain. Its clock
  // may differ from the bot's.
  const found = await server.tracker.find(
    ticketDraft(work, deps.inForce().incidents).marker,
    (sent?.at ?? now) - hourMs,
  );
  if (isRefusal(found)) return handleRefusal(work, found);
  if (found !== null) return recordFiled(work, found);
  if (sent !== null && now < sent.at + settleMs) return minuteMs;
  if (sent === null || !server.tracker.searchLags) return send(work);
  return recordProblem(
    work,
    `${server.title} did not confirm the ticket. Look there. If it is missing: \`/ops followup ticket ${followUpId(work)}\``,
  );
}

async function send(work: Work): Promise<number> {
  const { deps, server, to } = work;
  const filing = { ...work.filing, sent: { at: deps.clock.now(), to } };
  const claimed = await update(work, async ({ incident, followUp }, tx) => {
    if (followUp.doneAt !== null || followUp.ticket !== null) return null;
    const text = `The bot sends follow-up ${followUpId(work)} to ${server.title} (${to}).`;
    await auditTimelineEntry(deps, tx, { kind: "follow-up", text }, { incident, actor: null });
    return { followUp: { ...followUp, filing } };
  });
  if (claimed === null) return minuteMs;
  const sending = { ...work, ...claimed, filing };
  const created = await server.tracker.create(ticketDraft(claimed, deps.inForce().incidents));
  if (created === "unknown") {
    // One lost answer usually resolves itself. If not, the owner is notified, even if they were notified before.
    if (work.filing.sent === null)
      await update(sending, ({ followUp }) => ({ followUp: { ...followUp, filing: { ...filing, trouble: null } } }));
    return work.filing.sent === null
      ? minuteMs
      : recordProblem(sending, `${server.title} did not confirm the ticket. The bot keeps trying.`);
  }
  return isRefusal(created) ? handleRefusal(sending, created, work.filing.sent) : recordFiled(sending, created);
}

async function recordFiled(work: Work, ticket: Ticket): Promise<number> {
  const filing = {
    ...work.filing,
    sent: work.filing.sent ?? { at: work.deps.clock.now(), to: work.to },
    trouble: null,
  };
  const message = `Follow-up ${followUpId(work)} is ${ticket.id} in ${work.server.title}.`;
  await update(work, ({ followUp }) =>
    followUp.ticket === null ? { followUp: { ...followUp, ticket, filing }, says: message } : null,
  );
  return pollMs;
}

async function watch(work: Work, ticket: Ticket): Promise<number> {
  const isClosed = await work.server.tracker.isClosed(ticket);
  if (isRefusal(isClosed)) return Math.max(pollMs, await handleRefusal(work, isClosed));
  if (!isClosed && work.filing.trouble === null) return pollMs;
  const message = `Follow-up ${followUpId(work)} is done: ${ticket.id} was closed in ${work.server.title}.`;
  await update(work, ({ followUp }) => {
    const next = { ...followUp, filing: { ...work.filing, trouble: null } };
    return isClosed && next.doneAt === null
      ? { followUp: { ...next, doneAt: work.deps.clock.now() }, says: message }
      : { followUp: next };
  });
  return pollMs;
}

/** A rate limit applies to all follow-ups. The contract of outside systems defines the refusal's wording. */
function handleRefusal(work: Work, refusal: Refusal, sent = work.filing.sent): Promise<number> {
  const seconds = /try again in (\d+) s/.exec(refusal.message)?.[1];
  if (seconds !== undefined)
    pausedUntil.set(work.server.tracker, work.deps.clock.now() + Math.min(hourMs, Number(seconds) * 1_000));
  return recordProblem(work, `${oneLine(refusal.message, 400)} The bot keeps trying.`, sent);
}

/** Lists and reminders show the problem. The owner of a missing ticket is notified once. */
async function recordProblem(work: Work, message: string, sent = work.filing.sent): Promise<number> {
  const { deps, filing, server } = work;
  const now = deps.clock.now();
  const since = filing.trouble?.since ?? now;
  const isNewProblem = filing.trouble === null && work.followUp.ticket === null;
  if (message !== filing.trouble?.says || sent !== filing.sent)
    await update(work, ({ followUp }) => ({
      followUp: { ...followUp, filing: { ...filing, sent, trouble: { since, says: message } } },
      ...(isNewProblem
        ? {
            says: `Follow-up ${followUpId(work)} has no ticket yet. ${message}`,
            toOwner: `Your follow-up has no ticket in ${server.title} yet`,
          }
        : {}),
    }));
  return Math.min(hourMs, Math.max(minuteMs, now - since));
}

/** Compare-and-set on the filing, since another replica may have taken over the job. Returns null if nothing was stored. */
async function update(
  { deps, incident: { id }, followUp: { number }, filing }: Work,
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
    return step === null ? null : asIncidentStep(deps, tx, incident, step);
  });
  return stored;
}
