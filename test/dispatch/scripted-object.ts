// A cluster with one object and scripted answers, and a store, for tests that call one job without a whole bot.
import { after } from "node:test";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { Call, KubeObject } from "../../src/core/kube/kube.ts";
import type { Cluster, Clusters, WriteOutcome } from "../../src/core/ports/clusters.ts";
import type { Request } from "../../src/core/records/request.ts";
import { type Refusal, refuse } from "../../src/core/refusal.ts";
import type { Deps } from "../../src/dispatch/deps.ts";
import { asker } from "../approvals/fixtures.ts";
import { makePolicy, makeRule, start } from "../approvals/make.ts";
import { manualClock, random, requestId, silent, temporaryStore } from "../store/samples.ts";

export const unreachable = refuse("cluster-unreachable", "The cluster did not answer.", "Try again.");
export const forbidden = refuse("cluster-forbids", "The cluster forbids it.", "Ask its admin.");
export const stale: WriteOutcome = { kind: "stale", says: "Somebody wrote in between." };
export const lost: WriteOutcome = { kind: "unknown", says: "No answer." };
export const refused: WriteOutcome = { kind: "refused", refusal: forbidden };

export type Read = KubeObject | null | Refusal;

export interface Script {
  /** Taken one by one. The last one stays. */
  readonly reads: readonly Read[];
  /** Taken one by one. Further writes succeed. */
  readonly outcomes?: readonly WriteOutcome[];
  readonly more?: Partial<Cluster>;
}

export function scriptedObject({ reads, outcomes = [], more = {} }: Script) {
  const writes: Call[] = [];
  const left = [...reads];
  const read = async (): Promise<Read> => (left.length > 1 ? left.shift() : left[0]) ?? null;
  const write: Cluster["write"] = async (call, { fresh }) => {
    const stored = { ...fresh, ...(call.body as JsonObject) };
    return outcomes[writes.push(call) - 1] ?? { kind: "written", stored, auditId: null };
  };
  const info = { name: "production", environment: "production", isDefault: true };
  const cluster = { info, read, readToWrite: read, write, ...more } as Cluster;
  const clusters: Clusters = { all: () => [cluster.info], get: () => cluster, as: () => clusters };
  return { clusters, writes };
}

export const noClusters: Clusters = { all: () => [], get: () => null, as: () => noClusters };

/** To be awaited while the file is read. Its tests share the store, so each takes an id of its own. */
export async function sharedStore() {
  const store = await temporaryStore({ after }, { clock: manualClock(start) });
  let count = 0;
  const depsWith = (more: object): Deps =>
    ({
      store,
      clock: manualClock(start),
      random,
      log: silent,
      config: { clusters: [] },
      channels: { approvals: "C2", audit: "C3" },
      people: { person: async () => asker },
      policy: () => makePolicy([makeRule("all", {}, { kind: "allow" })]),
      freezesNow: async () => ({ freezes: [], asOf: Number.MAX_SAFE_INTEGER }),
      checkChangesAllowed: () => null,
      checkAuditWritable: () => null,
      nudge: () => undefined,
      verbs: new Map(),
      features: [],
      ...more,
    }) as unknown as Deps;
  return {
    store,
    depsWith,
    newId: () => requestId(String(++count)),
    codesOf: async (request: Request["id"]) => (await store.audit.list({ request, limit: 20 })).map(({ code }) => code),
    /** As another replica would. */
    changeRequest: (id: Request["id"], change: (now: Request) => Partial<Request>) =>
      store.transact(async (tx) => {
        const now = await tx.requests.get(id);
        if (now === null) throw new Error(`there is no request ${id}`);
        await tx.requests.replace({ ...now, ...change(now), revision: now.revision + 1 }, now.revision);
      }),
  };
}
