// A transaction in the past: its clock is set by hand, and nothing is posted or run for what happened then.

import type { Identities } from "../../src/changes/change-view.ts";
import type { Config } from "../../src/core/config/config.ts";
import { asGroupName } from "../../src/core/ids.ts";
import { humanIdOf, type Person } from "../../src/core/person.ts";
import type { Clock } from "../../src/core/ports/clock.ts";
import type { Store, Tx } from "../../src/core/ports/store.ts";
import { isRefusal, type Refusal } from "../../src/core/refusal.ts";
import type { Deps } from "../../src/dispatch/deps.ts";
import { TEAM } from "../slack/seed.ts";

export interface PastClock extends Clock {
  advance(ms: number): void;
}

export interface Past {
  readonly clock: PastClock;
  readonly config: Config;
  readonly deps: Deps;
  readonly tx: Tx;
  /** The uid of the cluster's namespace kube-system, by the cluster's name. */
  readonly identities: Identities;
}

export function pastClock(startMs: number): PastClock {
  let nowMs = startMs;
  return {
    now: () => nowMs,
    wait: () => Promise.reject(new Error("Nothing waits in the past.")),
    advance(ms) {
      nowMs += ms;
    },
  };
}

/** No bot runs yet, so these are only the dependencies that recording takes. */
export function recordingDeps(store: Store, clock: Clock, config: Config): Deps {
  const deps: Partial<Deps> = {
    store,
    clock,
    config,
    inForce: () => config,
    policy: () => config.policy,
    channels: { approvals: "", audit: "" } as Deps["channels"],
    linkTo: () => null,
  };
  return deps as Deps;
}

/** Keeps only the jobs that are still to come, such as the reminder of a follow-up. */
export function withoutPastWork(tx: Tx, nowMs: number): Tx {
  return {
    ...tx,
    outbox: { ...tx.outbox, put: async () => undefined },
    jobs: { ...tx.jobs, put: async (job) => (job.dueAt > nowMs ? tx.jobs.put(job) : undefined) },
  };
}

/** The configuration would not have let the incident go as it did. */
export class DoesNotFit extends Error {}

export function mustAccept<T>(result: T | Refusal): T {
  if (isRefusal(result)) throw new DoesNotFit(result.message);
  return result;
}

/** Nobody had signed in then. */
function person(name: string, userId: string, group: string): Person {
  const account = { enterpriseId: null, teamId: TEAM.id, userId };
  const groups = ["engineers", group].map(asGroupName);
  return { human: humanIdOf(account, null), account, subject: null, assurance: "directory", name, zone: "UTC", groups };
}

export const ben: Person = person("ben", "U0BEN0001", "payments-leads");
export const chloe: Person = person("chloe", "U0CHLOE01", "payments-leads");
export const finn: Person = person("finn", "U0FINN001", "platform");
