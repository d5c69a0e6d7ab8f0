// Stages an approved request whose verb and cluster a test scripts, and runs the job that executes it.
import assert from "node:assert/strict";
import type { Ports } from "../../../src/core/ports/index.ts";
import type { Store } from "../../../src/core/ports/store.ts";
import type { Change, Plan } from "../../../src/core/records/plan.ts";
import type { Request } from "../../../src/core/records/request.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import type { Deps } from "../../../src/dispatch/deps.ts";
import { contextAsRequester, type JobOutcome, planAgain } from "../../../src/dispatch/execute/context.ts";
import { execute } from "../../../src/dispatch/execute/execute.ts";
import type { ExecutionDeps } from "../../../src/dispatch/handling.ts";
import { approved } from "../../approvals/fixtures.ts";
import { makePlan, start } from "../../approvals/make.ts";
import { type ManualClock, manualClock } from "../../store/samples.ts";
import { depsOn, insert, nextId } from "../on-store.ts";
import { unreachable } from "./samples.ts";

export interface Staged {
  readonly deps: Deps;
  readonly clock: ManualClock;
  readonly request: Request;
  /** Unless it `writes`, the job hands the request over once it has claimed it. */
  run(how?: Run): Promise<JobOutcome>;
}

interface Run {
  /** Happens while the verb plans again. A refusal that it returns is the verb's. */
  readonly meanwhile?: (ports: Pick<Ports, "clusters">) => unknown;
  /** What the verb plans now. */
  readonly changes?: readonly Change[];
  readonly writes?: true;
}

interface Staging {
  readonly deps?: Partial<Deps>;
  readonly request?: Partial<Request>;
  readonly draft?: Partial<Plan>;
}

/** Sets a key of a ConfigMap that no other test changes. */
export function newChange(): Change {
  const [sample] = makePlan("one").changes;
  assert.ok(sample?.kind === "object");
  const kind = { ...sample.object.kind, group: "", kind: "ConfigMap", resource: "configmaps", singular: "configmap" };
  return { ...sample, object: { ...sample.object, kind, name: nextId() }, before: { data: { mode: "old" } } };
}

/** It answers no list. */
const cluster = {
  info: { name: "production", environment: "production" },
  hide: (values: unknown) => values,
  identity: async () => "uid-of-production",
  preview: async () => ({ data: { mode: "new" } }),
  read: async () => ({ metadata: { uid: "u1" }, data: { mode: "old" } }),
  list: async () => ({ ...unreachable, isRetryable: true }),
};
export const clusters = { all: () => [cluster.info], get: () => cluster, as: () => clusters };

export async function stage(store: Store, staging: Staging = {}): Promise<Staged> {
  const clock = manualClock(start);
  const draft = { ...makePlan("Set the mode"), changes: [newChange()], ...staging.draft };
  let now: Run = {};
  const verb = {
    name: "rollback",
    kind: "change",
    params: {},
    needs: ["clusters"],
    observe: async (ports: Ports) => now.meanwhile?.(ports),
    decide: () => ({ ...draft, changes: now.changes ?? draft.changes }),
  };
  const deps = depsOn(store, {
    clock,
    clusters,
    config: { clusters: [] },
    verbs: new Map([[verb.name, verb]]),
    policyFile: { inForce: () => ({ since: null }) },
    settingChanged: async () => undefined,
    ...staging.deps,
  } as unknown as Partial<Deps>);
  const checks = { noteBefore: async () => undefined };
  const executing = {
    deps,
    checks,
    portsFor: () => ({ clusters, withAffected: async (plan) => plan }),
    watchers: new Map(),
  } as unknown as ExecutionDeps;
  const acting = await contextAsRequester(executing, approved());
  const plan = isRefusal(acting) ? acting : await planAgain(acting, approved());
  if (isRefusal(plan)) assert.fail(plan.message);
  const { digest } = plan;
  const { brokenGlass } = staging.request ?? {};
  const request = await insert(store, {
    ...approved(),
    plan,
    votes: approved().votes.map((vote) => ({ ...vote, digest })),
    ...staging.request,
    ...(brokenGlass && { brokenGlass: { ...brokenGlass, digest } }),
  });
  const run = (how: Run = {}) => {
    now = how;
    return execute(executing, request.id, () => how.writes !== true);
  };
  return { deps, clock, request, run };
}
