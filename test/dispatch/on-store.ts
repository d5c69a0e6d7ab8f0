// Builds dispatch's dependencies and requests on one store that the tests of a file share.

import assert from "node:assert/strict";
import { after } from "node:test";
import type { RequestId } from "../../src/core/ids.ts";
import type { Store } from "../../src/core/ports/store.ts";
import type { Request } from "../../src/core/records/request.ts";
import { refuse } from "../../src/core/refusal.ts";
import type { Deps } from "../../src/dispatch/deps.ts";
import { messages } from "../../src/dispatch/messages.ts";
import { everyone } from "../approvals/fixtures.ts";
import { makePolicy, makeRule, start } from "../approvals/make.ts";
import { manualClock, random, requestId, silent, temporaryStore } from "../store/samples.ts";

/** To be awaited while the file is read. */
export async function sharedStore(): Promise<Store> {
  const cleanUp: (() => unknown)[] = [];
  after(async () => {
    for (const work of cleanUp.reverse()) await work();
  });
  return temporaryStore({ after: (work) => void cleanUp.push(work as () => unknown) }, { clock: manualClock(start) });
}

export const directoryDown = refuse("identity-unknown", "The directory does not answer.", "Try again in a moment.");

/** The people of the fixtures. Those named can't be looked up. */
export function peopleWithout(...unknown: readonly string[]): Deps["people"] {
  return {
    person: async (userId) =>
      everyone.find(({ account }) => account.userId === userId && !unknown.includes(userId)) ?? directoryDown,
    members: async (group) =>
      everyone.flatMap(({ human, name, groups }) => (groups.includes(group) ? { human, name, userId: name } : [])),
    channel: async () => ({ name: "shop", isDirect: false }),
  };
}

/** Without features, clusters or freezes, and with a policy that allows everything. */
export function depsOn(store: Store, more: Partial<Deps> = {}): Deps {
  const clock = more.clock ?? manualClock(start);
  const policy = makePolicy([makeRule("anything", {}, { kind: "allow" })]);
  return {
    store,
    clock,
    random,
    log: silent,
    runner: "r1",
    people: peopleWithout(),
    verbs: new Map(),
    features: [],
    clusters: { all: () => [], get: () => null },
    effects: { get: () => null },
    channels: { approvals: "C2", audit: "C3" },
    messages,
    policy: () => policy,
    freezesNow: async () => ({ freezes: [], asOf: clock.now() }),
    checkChangesAllowed: () => null,
    linkTo: () => null,
    nudge: () => undefined,
    ...more,
  } as unknown as Deps;
}

let count = 0;

export function nextId(): RequestId {
  count += 1;
  return requestId(String(count));
}

/** Stores it under an id of its own. */
export async function insert(store: Store, sample: Request): Promise<Request> {
  const request = { ...sample, id: nextId() };
  await store.transact((tx) => tx.requests.insert(request));
  return request;
}

export const current = async (store: Store, { id }: Pick<Request, "id">): Promise<Request> =>
  (await store.requests.get(id)) ?? assert.fail(`${id} is not stored`);

export const auditCodes = async (store: Store, { id }: Pick<Request, "id">): Promise<readonly string[]> =>
  (await store.audit.list({ request: id, limit: 100 })).map(({ code }) => code);
