// Divides a fixed number of calls an hour among the pull requests that wait on one Git host.
// They are counted in the store, so the sum also holds for several replicas.

import type { Poller } from "../../../core/ports/git.ts";
import { findCommit } from "../../../core/records/git.ts";
import { awaitsMerge, type Request } from "../../../core/records/request.ts";
import { hourMs, minuteMs } from "../../../core/time/duration.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { type CommitRun, commitProgress } from "./run.ts";

/** For each of the three groups. GitHub allows 5,000. */
const callsPerHour = 1_000;
const newForMs = 15 * minuteMs;
/** Unused calls are saved for this long, so a new pull request starts with quick polls. */
const burstMs = 6 * minuteMs;
/** A few services that are released together start as quickly as one. */
const quickStart = { maxWaiting: 3, forMs: minuteMs };
const countAgainMs = 10_000;
const maxCounted = 1_000;

export interface PollBudget extends Poller {
  /** The calls so far need no pause. */
  waive(): void;
  /** The pause that pays for the calls so far. */
  pauseMs(request: Request): Promise<number>;
}

export function openPollBudget({ deps, id, change }: Pick<CommitRun, "deps" | "id" | "change">): PollBudget {
  let unpaidCalls = 0;
  let paidUntil = -Infinity;
  return {
    charge(calls) {
      unpaidCalls += calls;
    },
    waive() {
      unpaidCalls = 0;
    },
    async pauseMs(request) {
      const now = deps.clock.now();
      const others = (await listWaiting(deps)).filter(
        (other) => other.id !== id && other.host === change.identity && other.group === groupOf(request, now),
      );
      // The usual pauses keep a single one near the budget.
      const isFree =
        others.length === 0 || (others.length < quickStart.maxWaiting && ageMs(request, now) < quickStart.forMs);
      const costMs = isFree ? 0 : (unpaidCalls * (others.length + 1) * hourMs) / callsPerHour;
      paidUntil = Math.max(paidUntil, now - burstMs) + costMs;
      unpaidCalls = 0;
      // A review that arrives during the last pause must still lead to a merge.
      const lastPollAt = (commitProgress(request).pullRequest?.mergeBy ?? 0) - minuteMs;
      return Math.max(0, (now < lastPollAt ? Math.min(paidUntil, lastPollAt) : paidUntil) - now);
    },
  };
}

const ageMs = ({ execution }: Request, now: number): number => now - (execution?.startedAt ?? now);

/** Pull requests that have long waited for a review slow down neither a new one nor a rollback. */
function groupOf(request: Request, now: number): Waiting["group"] {
  if (request.plan.restored !== undefined) return "rollback";
  return ageMs(request, now) < newForMs ? "new" : "old";
}

interface Waiting {
  readonly id: string;
  readonly host: string | undefined;
  readonly group: "rollback" | "new" | "old";
}

const lastCounts = new WeakMap<Deps["store"], { readonly at: number; readonly waiting: Promise<readonly Waiting[]> }>();

function listWaiting({ store, clock }: Deps): Promise<readonly Waiting[]> {
  const now = clock.now();
  const last = lastCounts.get(store);
  if (last !== undefined && Math.abs(now - last.at) < countAgainMs) return last.waiting;
  const waiting = store.requests.list({ states: ["verifying"], limit: maxCounted }).then((requests) =>
    requests.filter(awaitsMerge).map((request) => ({
      id: request.id,
      host: findCommit(request.plan.changes)?.identity,
      group: groupOf(request, now),
    })),
  );
  waiting.catch(() => lastCounts.delete(store));
  lastCounts.set(store, { at: now, waiting });
  return waiting;
}
