// Lists the freezes that are in force or will be, for people to read.

import { freezeSchedule, hasTimeConditions } from "../../approvals/freezes/freeze-schedule.ts";
import { upcomingWindows, windowZone } from "../../approvals/freezes/freeze-times.ts";
import { asFreeze } from "../../approvals/freezes/manual-freezes.ts";
import type { Match } from "../../core/policy/match.ts";
import type { Freeze } from "../../core/policy/policy.ts";
import type { FreezeTimes } from "../../core/ports/freezes.ts";
import { formatFreezeScope, formatFrozenScope, type StoredFreeze } from "../../core/records/freezes.ts";
import { selectsNoCluster } from "../../core/records/known-clusters.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import type { FreezeReadDeps } from "./read-freezes.ts";
import { effectiveFreezes, snapshotOrRefusal } from "./read-freezes.ts";

export type MaySeeFreeze = (freeze: StoredFreeze) => Promise<boolean>;

/** Lists current and upcoming freezes, from the policy and from people, soonest first. */
export async function listFreezes(
  deps: FreezeReadDeps & Pick<Deps, "policy">,
  now: number,
  maySee: MaySeeFreeze = async ({ workload }) => workload === undefined,
): Promise<readonly FreezeTimes[] | Refusal> {
  const snapshot = await snapshotOrRefusal(deps);
  if (isRefusal(snapshot)) return snapshot;
  const configured = deps.policy().freezes.map((freeze) => timesOfConfigured(freeze, now));
  const { databases = [] } = deps.policy();
  const stored = effectiveFreezes(snapshot);
  const isSeen = await Promise.all(stored.map(maySee));
  const manual = stored.map((freeze, index): FreezeTimes => {
    const { name, reason, by } = freeze;
    const subject = isSeen[index] ? { scope: formatFrozenScope(freeze), reason } : withoutWorkload(freeze);
    const times = { name, by, ...subject, ...freezeTimes(asFreeze(freeze), now) };
    const hasDatabase = databases.some(({ environment }) => freeze.scope.environments.includes(environment));
    const hasNoCluster = freeze.until > now && !hasDatabase && selectsNoCluster(freeze.scope, snapshot.clusters ?? []);
    return hasNoCluster ? { ...times, inForce: false, begins: null, hasNoCluster } : times;
  });
  return [...configured, ...manual]
    .filter((times) => times.inForce || times.begins !== null || times.hasNoCluster)
    .sort(bySoonest);
}

/** The reason is left out too, because it often names the workload. */
const withoutWorkload = ({ scope }: StoredFreeze): Pick<FreezeTimes, "scope" | "reason"> => ({
  scope: `one workload in ${formatFreezeScope(scope)}`,
  reason: "/ops freezes shows which and why to those who may read it",
});

function timesOfConfigured(freeze: Freeze, now: number): FreezeTimes {
  const { name, reason, match } = freeze;
  return { name, reason, by: null, scope: formatMatch(match), ...freezeTimes(freeze, now) };
}

function freezeTimes(freeze: Freeze, now: number) {
  const { match, window } = freeze;
  const windows = hasTimeConditions(match) ? [] : upcomingWindows(window, now);
  return { ...freezeSchedule(freeze, now), zone: windowZone(window) ?? match.if?.zone ?? "UTC", windows };
}

function formatMatch(match: Match): string {
  const scope = formatFreezeScope(match);
  const more = [
    ...(match.groups.length === 0 ? [] : [`asked by ${match.groups.join(", ")}`]),
    ...(match.names.length === 0 ? [] : [`named ${match.names.join(", ")}`]),
    ...(match.databases === undefined ? [] : [`in database ${match.databases.join(", ")}`]),
    ...(match.sql === undefined ? [] : [match.sql.join(" or ")]),
    ...Object.entries(match.labels).map(([label, value]) => `${label}=${value}`),
    ...(match.risks.length === 0 ? [] : [`with ${match.risks.join(" or ")}`]),
    ...(match.newRisks === undefined ? [] : [`with new ${match.newRisks.join(" or ")}`]),
    ...(match.newRisksExcept === undefined ? [] : [`with a new risk other than ${match.newRisksExcept.join(", ")}`]),
  ];
  return [scope, ...more].join("; ");
}

function bySoonest(a: FreezeTimes, b: FreezeTimes): number {
  return (a.begins ?? 0) - (b.begins ?? 0) || (a.name < b.name ? -1 : 1);
}
