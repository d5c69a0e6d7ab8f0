// Adds to a cancel or a kill the other sessions that run the same query. The plan fixes them, and later ones never join.

import { stopSessionChange } from "../../../changes/drafts/database.ts";
import type { DatabaseEntry } from "../../../core/config/databases.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { Activity, DatabaseSession, StopEffect, StopInput } from "../../../core/sql/database-state.ts";
import { formatDuration } from "../../../core/time/duration.ts";
import { findObstacle, identifyWork } from "./render-session.ts";

/** The oldest first. One that waits for a standby has committed, and a stop would only risk that commit. */
export async function findSameQuery(
  { sessions, groupQueries }: Activity,
  first: DatabaseSession,
): Promise<readonly DatabaseSession[]> {
  const pids = (await groupQueries()).find((group) => group.includes(first.pid)) ?? [];
  return sessions
    .filter((one) => one !== first && pids.includes(one.pid) && one.user === first.user)
    .filter((one) => findObstacle(one) === null && !one.awaitsStandby && !first.awaitsStandby)
    .toSorted((a, b) => b.stateMs - a.stateMs);
}

interface SeveralStops {
  readonly entry: DatabaseEntry;
  readonly effect: StopEffect;
  readonly input: StopInput;
}

/** It can be made again from the same input while any of that work goes on. */
export async function draftSeveral(
  activity: Activity,
  { entry, effect, input }: SeveralStops,
): Promise<Pick<Draft, "title" | "changes" | "highlights" | "notes"> | Refusal> {
  const all = [input, ...(input.others ?? [])];
  const running = activity.sessions.filter((session) => {
    const now = identifyWork(session, effect);
    return all.some(
      ({ pid, connected, started }) => pid === now?.pid && connected === now.connected && started === now.started,
    );
  });
  const [first] = running;
  if (first === undefined)
    return refuse(
      "no-such-target",
      `That work of all ${all.length} sessions has ended, so nothing is stopped.`,
      `See what runs now: \`/ops db ${entry.name}\``,
    );
  const isCancel = effect === "cancel-query";
  const ages = running.map(({ stateMs }) => stateMs);
  const loss = isCancel
    ? "Each query fails, and usually takes its transaction with it."
    : "Each connection closes, and its transaction is rolled back.";
  return {
    title: `${isCancel ? "Cancel the queries of" : "Kill"} ${all.length} sessions in database ${entry.name} (${input.pid} and others, ${input.started.slice(11, 19)} UTC)`,
    changes: [stopSessionChange(entry, effect, input)],
    highlights: [
      `Of user “${first.user}”. When requested: running for ${formatDuration(Math.min(...ages))} to ${formatDuration(Math.max(...ages))}.`,
      `Query: ${(await activity.showQuery(first.pid)) ?? "not read"}`,
      `Sessions: ${all.map(({ pid }) => pid).join(", ")}`,
      `${loss} So far ${running.filter(({ hasWritten }) => hasWritten).length} of them wrote.`,
    ],
    notes: [`A session whose ${isCancel ? "query" : "transaction"} ends first is left alone, and so is each new one.`],
  };
}
