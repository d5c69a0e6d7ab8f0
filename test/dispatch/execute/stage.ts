// Stages a claimed request for the executor: the real lifecycle, a store in memory, and a cluster that answers by a script.

import assert from "node:assert/strict";
import type { Json } from "../../../src/core/json/json.ts";
import type { Call, KubeObject } from "../../../src/core/kube/kube.ts";
import type { Clock } from "../../../src/core/ports/clock.ts";
import type { WriteOptions, WriteOutcome } from "../../../src/core/ports/cluster-writes.ts";
import type { Caller, Cluster } from "../../../src/core/ports/clusters.ts";
import { noSystems } from "../../../src/core/ports/systems.ts";
import type { AuditEvent } from "../../../src/core/records/audit.ts";
import type { Plan, PlannedChange } from "../../../src/core/records/plan.ts";
import type { Request, StepRecord } from "../../../src/core/records/request.ts";
import type { Refusal } from "../../../src/core/refusal.ts";
import type { Deps } from "../../../src/dispatch/deps.ts";
import { applyChanges } from "../../../src/dispatch/execute/apply-changes.ts";
import type { ApplyOutcome, ExecutionContext } from "../../../src/dispatch/handling.ts";
import { messages } from "../../../src/dispatch/messages.ts";
import { makeStayUp } from "../../../src/dispatch/new-pods/stay-up.ts";
import { watchRollout } from "../../../src/dispatch/new-pods/watch-rollout.ts";
import { asker, everyone, executing, held } from "../../approvals/fixtures.ts";
import { makeMatch, makePolicy, makeRule, start } from "../../approvals/make.ts";
import { after, live, update } from "./samples.ts";

/** An answer, or a function that makes something else happen first. */
export type Scripted<T> = T | ((at: Stage) => T);

export interface Script {
  /** Default: one update of the sample ConfigMap. */
  readonly changes?: readonly PlannedChange[];
  /** What is recorded of the first change. */
  readonly known?: StepRecord["state"];
  readonly request?: Partial<Request>;
  readonly plan?: Partial<Plan>;
  /** Further requests in the store. */
  readonly others?: readonly Request[];
  readonly deps?: Partial<Deps>;
  /** The cluster's answers in order. A call beyond them fails the test. */
  readonly reads?: readonly Scripted<KubeObject | null | Refusal>[];
  readonly writes?: readonly Scripted<WriteOutcome>[];
  /** null: it is no longer configured. */
  readonly cluster?: Partial<Cluster> | null;
}

/** The verb of the staged request. Planned again, it gives these changes. */
export function verbsPlanning(changes: readonly PlannedChange[]): Deps["verbs"] {
  const decide = () => ({ ...executing().plan, changes });
  const verb = { name: "rollback", kind: "change", params: {}, needs: [], observe: async () => null, decide };
  return new Map([[verb.name, verb]]) as unknown as Deps["verbs"];
}

/** Nothing on a stage yields to a timer, so no time-out would end an endless loop. */
const maxTransactions = 500;

export class Stage {
  /** The request as the store has it. */
  stored: Request;
  others: readonly Request[];
  now = start;
  isLeaving = false;
  /** The writes to the cluster: `fence`, or the method of the approved call. */
  readonly sent: string[] = [];
  readonly callers: Caller[] = [];
  /** The keys of the messages that were queued. */
  readonly posted: string[] = [];
  /** The kinds of the jobs that were queued. */
  readonly jobs: string[] = [];
  readonly settings = new Map<string, Json>();
  /** Another request that has locked the targets. */
  lockedBy: string | null = null;
  /** The requests that have changed the same release since this one began. */
  readonly laterRequests: string[] = [];
  transactions = 0;
  readonly acting: ExecutionContext;
  /** Runs after each transaction. */
  afterCommit: () => void = () => undefined;

  constructor(script: Script = {}) {
    const { changes = [update], known } = script;
    const { execution, plan, ...claimed } = executing();
    assert.ok(execution !== null);
    const step = { index: 0, object: "logging", says: "As recorded.", resourceVersion: null, auditId: null };
    this.stored = {
      ...claimed,
      plan: { ...plan, changes, ...script.plan },
      execution: { ...execution, steps: known === undefined ? [] : [{ ...step, state: known }] },
      ...script.request,
    };
    this.others = script.others ?? [];
    const cluster = this.#cluster(script);
    const clusters = { all: () => [], get: () => cluster };
    const as = (caller: Caller) => {
      this.callers.push(caller);
      return clusters;
    };
    const deps = { ...this.#deps(), clusters: { ...clusters, as }, verbs: verbsPlanning(changes), ...script.deps };
    const portsFor = () => ({ clusters, withAffected: async (plan) => plan });
    this.acting = {
      deps,
      clusters,
      portsFor,
      requester: asker,
      watchers: new Map(),
      pods: { watchRollout, stayUp: makeStayUp(0) },
    } as unknown as ExecutionContext;
  }

  /** `refusal` is what the check before an unsent change says. */
  apply(refusal: Refusal | null = null): Promise<ApplyOutcome> {
    const how = { holder: held, maySend: async () => refusal, mustLeave: () => this.isLeaving };
    return applyChanges(this.acting, this.stored, how);
  }

  get steps(): readonly StepRecord["state"][] {
    return (this.stored.execution?.steps ?? []).map(({ state }) => state);
  }

  get leaseUntil(): number {
    return this.stored.execution?.leaseUntil ?? 0;
  }

  #deps() {
    const clock: Clock = {
      now: () => this.now,
      // A wait that can be aborted runs beside the work, and lasts until then. Any other is over at once.
      wait: async (ms, signal) => {
        if (signal === undefined) this.now += ms;
        else if (!signal.aborted) await new Promise((resolve) => signal.addEventListener("abort", resolve));
      },
    };
    const policy = makePolicy([makeRule("all", {}, { kind: "allow" })]);
    return {
      clock,
      store: this.#store(),
      runner: "r2",
      log: { debug() {}, info() {}, warn() {}, error() {} },
      config: { clusters: [] },
      channels: { approvals: "C2", audit: "C3" },
      messages,
      features: [],
      systems: noSystems,
      effects: { get: () => null },
      people: { person: async (userId: string) => everyone.find(({ account }) => account.userId === userId) },
      policy: () => policy,
      freezesNow: async () => ({ freezes: [], asOf: this.now }),
      checkChangesAllowed: () => null,
      nudge() {},
    };
  }

  #store() {
    const ignore = async () => undefined;
    const tx = {
      requests: {
        get: async (id: string) => [this.stored, ...this.others].find((one) => one.id === id) ?? null,
        list: async ({ states }: { readonly states?: readonly string[] }) =>
          this.others.filter(({ state }) => states?.includes(state) ?? true),
        replace: async (next: Request) => {
          if (next.id === this.stored.id) this.stored = next;
          this.others = this.others.map((one) => (one.id === next.id ? next : one));
          return true;
        },
      },
      settings: { get: async (name: string) => this.settings.get(name) ?? null },
      audit: { append: async (event: AuditEvent) => ({ ...event, seq: 1, at: this.now, hash: "" }) },
      outbox: { put: async ({ key }: { readonly key: string }) => this.posted.push(key) },
      jobs: { put: async ({ kind }: { readonly kind: string }) => this.jobs.push(kind), drop: ignore },
      locks: { free: ignore, take: async () => this.lockedBy },
      appliedReleases: {
        requests: async () => [this.stored.id, ...this.laterRequests],
        saved: async () => null,
        putMembers: ignore,
      },
    };
    const transact = async (work: (given: typeof tx) => Promise<unknown>) => {
      this.transactions += 1;
      assert.ok(this.transactions <= maxTransactions, "it does not come to an end");
      return work(tx).finally(this.afterCommit);
    };
    return { ...tx, transact };
  }

  #cluster({ reads = [], writes = [], cluster }: Script) {
    if (cluster === null) return null;
    const [read, write] = [this.answering("read", reads), this.answering("write", writes)];
    return {
      readToWrite: read,
      write: (call: Call, { requestId }: WriteOptions) => {
        this.sent.push(requestId.startsWith("fence-") ? "fence" : call.method);
        return write();
      },
      info: { name: "production", environment: "production" },
      hide: (value: Json) => value,
      preview: async () => live(after),
      identity: async () => "uid-of-production",
      finish: async () => undefined,
      ...cluster,
    };
  }

  /** Gives these answers in order, and fails if it is asked once more. */
  answering<T>(what: string, answers: readonly Scripted<T>[]): () => Promise<T> {
    const left = [...answers];
    return async () => {
      const next = left.shift();
      if (next === undefined) assert.fail(`one ${what} too many`);
      return typeof next === "function" ? (next as (at: Stage) => T)(this) : next;
    };
  }
}

type Event = (at: Stage) => void;

/** The answer, after something has happened while it was awaited. */
export function meanwhile<T>(event: Event, answer: T): Scripted<T> {
  return (at: Stage) => {
    event(at);
    return answer;
  };
}

export const takeOver: Event = (at) => {
  const { execution } = at.stored;
  assert.ok(execution !== null);
  at.stored = { ...at.stored, execution: { ...execution, runner: "r3", fence: held.fence + 1 } };
};

export const endLease: Event = (at) => {
  at.now = at.leaseUntil;
};

export const halt: Event = (at) => {
  at.settings.set("halted", { by: "ann", reason: "an outage", at: at.now });
};

export const freeze: Event = ({ acting: { deps }, now }) => {
  const window = { kind: "between", from: now, until: now + 60_000 } as const;
  const policy = { ...deps.policy(), freezes: [{ name: "audit", match: makeMatch({}), window, reason: "the audit" }] };
  Object.assign(deps, { policy: () => policy });
};

export const shutDown: Event = (at) => {
  at.isLeaving = true;
};

/** An outcome in one line: how it ended, and what it says. */
export function summaryOf(ended: ApplyOutcome): string {
  return "message" in ended ? `${ended.kind === "stopped" ? ended.outcome : ended.kind}: ${ended.message}` : ended.kind;
}

/** Lets all work end that waits for no clock. Nothing on a stage waits for a disk or a network. */
export const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
