// Finds commits that wait for a standby, replication lag, and slots that keep WAL.

import type { DatabaseState } from "../../../../core/sql/database-state.ts";
import { counted, plural } from "../../../../core/text/plural.ts";
import { valueText } from "../../../../core/text/value-text.ts";
import { formatDuration } from "../../../../core/time/duration.ts";
import type { Problem, Thresholds } from "./problem.ts";

const dropSlot = "The bot can't: a role with REPLICATION must call pg_drop_replication_slot, in psql.";
const maxListed = 3;
const bytes = (count: number): string => valueText(count, "bytes");

export function judgeCommits(state: DatabaseState, limits: Thresholds): readonly Problem[] {
  const { isStandby, settings, replicas, sessions } = state;
  if (isStandby) return [];
  const waiting = sessions.filter(({ awaitsStandby }) => awaitsStandby);
  const needed = settings?.synchronousStandbys ?? 0;
  const connected = replicas?.filter(({ isSynchronous }) => isSynchronous !== false).length ?? needed;
  const isMissing = connected < needed && (waiting.length > 0 || settings?.commitsWaitForStandby === true);
  // The server tells when a query began, and not its commit. So one long query that commits just now must not count.
  const isStuck = waiting.filter(({ stateMs }) => stateMs >= limits.commitWaitMs).length > 1;
  if (!isMissing && !isStuck) return [];
  const count = `${counted(waiting.length, "commit")} ${plural(waiting.length, "waits", "wait")} now.`;
  return [
    {
      kind: "commits-wait",
      level: "outage",
      title: `commits wait for a synchronous standby that ${isMissing ? "is missing" : "does not confirm them"}`,
      details: [`Synchronous standbys: ${needed} needed, ${connected} connected. ${count}`],
      clients: waiting.filter(({ isHere }) => isHere),
      next: "Bring the standby back. Or empty synchronous_standby_names and reload: a failover can then lose commits. A cancel rolls none of them back.",
    },
  ];
}

/** WAL that is not replayed is the lag. A time alone is none, since it also grows while the primary is idle. */
const isLagging = (behindBytes: number, lagMs: number, limits: Thresholds): boolean =>
  behindBytes >= limits.lagBytes || (behindBytes > 0 && lagMs >= limits.lagMs);

export function judgeReplicas({ replicas }: DatabaseState, limits: Thresholds): readonly Problem[] {
  const lagging = (replicas ?? []).filter(({ behindBytes, lagMs }) => isLagging(behindBytes, lagMs, limits));
  if (lagging.length === 0) return [];
  return [
    {
      kind: "replication",
      level: "warning",
      title: `${counted(lagging.length, "standby", "standbys")} ${plural(lagging.length, "lags", "lag")} behind`,
      details: lagging
        .slice(0, maxListed)
        .map(
          ({ name, behindBytes, lagMs }) => `“${name}” is ${bytes(behindBytes)} and ${formatDuration(lagMs)} behind.`,
        ),
      next: "Reads there are out of date. Check the standby's disk and network, and long queries that hold up its replay.",
    },
  ];
}

export function judgeReplay({ replay }: DatabaseState, limits: Thresholds): readonly Problem[] {
  if (replay === null) return [];
  const { isStreaming, isPaused, behindBytes, lastCommitMs } = replay;
  const problem = (title: string, next: string): readonly Problem[] => [
    {
      kind: "replication",
      level: "warning",
      title,
      details: [
        `Its last replayed commit is ${formatDuration(lastCommitMs)} old. ${bytes(behindBytes)} of WAL wait for replay.`,
      ],
      next: `Reads here may be out of date. ${next}`,
    },
  ];
  if (isPaused)
    return problem("this standby's replay is paused", "A superuser resumes it with pg_wal_replay_resume().");
  if (!isStreaming)
    return problem("this standby streams from no primary", "Check the primary, and this server's log for the reason.");
  if (!isLagging(behindBytes, lastCommitMs, limits)) return [];
  return problem("this standby lags behind", "Check its disk, and long queries that hold up its replay.");
}

export function judgeSlots({ slots }: DatabaseState, limits: Thresholds): readonly Problem[] {
  const keeping = (slots ?? []).filter(
    ({ isActive, keptBytes }) => keptBytes >= (isActive ? limits.usedSlotBytes : limits.unusedSlotBytes),
  );
  const lost = (slots ?? []).filter(({ isLost }) => isLost);
  const [slotsText, warning] = ["replication slot", { kind: "slot", level: "warning" } as const];
  const keeps: Problem = {
    ...warning,
    title: `${counted(keeping.length, slotsText)} ${plural(keeping.length, "keeps", "keep")} WAL, which fills the disk`,
    details: keeping
      .slice(0, maxListed)
      .map(
        ({ name, isActive, keptBytes }) =>
          `“${name}” keeps ${bytes(keptBytes)}, and is ${isActive ? "in use" : "unused"}.`,
      ),
    next: `Start or speed up its consumer. If that is gone for good, drop the slot. ${dropSlot}`,
  };
  const hasLost: Problem = {
    ...warning,
    title: `${counted(lost.length, slotsText)} ${plural(lost.length, "is", "are")} lost`,
    details: lost.slice(0, maxListed).map(({ name }) => `The consumer of “${name}” can't go on from it.`),
    next: `Drop the slot, and set up its consumer again. ${dropSlot}`,
  };
  return [...(keeping.length === 0 ? [] : [keeps]), ...(lost.length === 0 ? [] : [hasLost])];
}
