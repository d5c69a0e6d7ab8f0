// Reads the freezes that people have set, and refuses when they can't be read.
// Each decision reads them from the store, because a cached list is wrong whenever a notification is lost. A freeze
// ends by its time window and needs no job, so it also ends while the bot is down.

import { freezeScheduleOf, hasTimeConditions } from "../../approvals/freezes/freeze-schedule.ts";
import { upcomingWindows, zoneOf } from "../../approvals/freezes/freeze-times.ts";
import { asFreeze } from "../../approvals/freezes/manual-freezes.ts";
import type { Match } from "../../core/policy/match.ts";
import type { Freeze } from "../../core/policy/policy.ts";
import type { FreezeTimes } from "../../core/ports/freezes.ts";
import {
  type FreezesSnapshot,
  formatFreezeScope,
  formatFrozenScope,
  freezesMaxAgeMs,
  type StoredFreeze,
} from "../../core/records/freezes.ts";
import { selectsNoCluster, withSuccessors } from "../../core/records/known-clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";

type View = Pick<Deps, "freezesNow" | "clock" | "log">;

/** The freezes as they hold, which is more than is stored while a renamed cluster has not answered. */
export async function freezesOrRefusal(deps: View): Promise<readonly StoredFreeze[] | Refusal> {
  const seen = await snapshotOrRefusal(deps);
  return isRefusal(seen) ? seen : asTheyHold(seen);
}

const asTheyHold = ({ freezes, clusters = [] }: FreezesSnapshot): readonly StoredFreeze[] =>
  freezes.map((freeze) => ({ ...freeze, scope: withSuccessors(freeze.scope, clusters) }));

/** Fail closed: without a fresh view nothing is changed, and the refusal says so. */
export async function snapshotOrRefusal(deps: View): Promise<FreezesSnapshot | Refusal> {
  let seen: FreezesSnapshot;
  try {
    seen = await deps.freezesNow();
  } catch (error) {
    deps.log.error("freezes cannot be read", { error: error instanceof Error ? error : undefined });
    return unknown("The bot can't read the list of freezes");
  }
  const ageMs = deps.clock.now() - seen.asOf;
  if (ageMs <= freezesMaxAgeMs) return seen;
  return unknown(`The bot last read the list of freezes ${Math.round(ageMs / 1_000)} s ago`);
}

function unknown(why: string): Refusal {
  return refuse(
    "freezes-unknown",
    `Nothing was changed. ${why}, so a freeze may be in force.`,
    "Try again in a moment. If it lasts, tell the admin of the bot. Reads still work.",
  );
}

/** Lists current and upcoming freezes, from the policy and from people, soonest first. */
export async function freezesKnown(
  deps: View & Pick<Deps, "policy">,
  now: number,
): Promise<readonly FreezeTimes[] | Refusal> {
  const seen = await snapshotOrRefusal(deps);
  if (isRefusal(seen)) return seen;
  const configured = deps.policy().freezes.map((freeze) => timesOfConfigured(freeze, now));
  const persons = asTheyHold(seen).map((freeze): FreezeTimes => {
    const { name, reason, by } = freeze;
    const times = { name, reason, by, scope: formatFrozenScope(freeze), ...allTimesOf(asFreeze(freeze), now) };
    const hasNoCluster = freeze.until > now && selectsNoCluster(freeze.scope, seen.clusters ?? []);
    return hasNoCluster ? { ...times, inForce: false, begins: null, hasNoCluster } : times;
  });
  return [...configured, ...persons]
    .filter((one) => one.inForce || one.begins !== null || one.hasNoCluster)
    .sort(soonest);
}

function timesOfConfigured(freeze: Freeze, now: number): FreezeTimes {
  const { name, reason, match } = freeze;
  return { name, reason, by: null, scope: formatMatch(match), ...allTimesOf(freeze, now) };
}

function allTimesOf(freeze: Freeze, now: number) {
  const { match, window } = freeze;
  const windows = hasTimeConditions(match) ? [] : upcomingWindows(window, now);
  return { ...freezeScheduleOf(freeze, now), zone: zoneOf(window) ?? match.if?.zone ?? "UTC", windows };
}

function formatMatch(match: Match): string {
  const words = formatFreezeScope(match);
  const more = [
    ...(match.groups.length === 0 ? [] : [`asked by ${match.groups.join(", ")}`]),
    ...(match.names.length === 0 ? [] : [`named ${match.names.join(", ")}`]),
    ...Object.entries(match.labels).map(([label, value]) => `${label}=${value}`),
    ...(match.risks.length === 0 ? [] : [`with ${match.risks.join(" or ")}`]),
    ...(match.newRisks === undefined ? [] : [`with new ${match.newRisks.join(" or ")}`]),
  ];
  return [words, ...more].join("; ");
}

function soonest(a: FreezeTimes, b: FreezeTimes): number {
  return (a.begins ?? 0) - (b.begins ?? 0) || (a.name < b.name ? -1 : 1);
}
