// Tests that requests waiting for a removed group are polled for, since an approved one can become pending again.
import assert from "node:assert/strict";
import { test } from "node:test";
import { features } from "../../src/app/features.ts";
import type { Deps } from "../../src/dispatch/deps.ts";
import { watchForLostGroups } from "../../src/dispatch/request/lost-groups.ts";
import { makePolicy } from "../approvals/make.ts";

test("under one policy they are looked for at the start, and once a minute from then on", async () => {
  const ending = new AbortController();
  const policy = makePolicy([]);
  let now = 0;
  const looks: number[] = [];
  const deps = {
    policy: () => policy,
    log: { warn: (says: string) => assert.fail(says) },
    clock: {
      now: () => now,
      wait: async (ms: number) => {
        now += ms;
        if (now > 150_000) ending.abort();
      },
    },
    store: {
      requests: {
        list: async () => {
          looks.push(now);
          return [];
        },
      },
    },
    features,
  } as unknown as Deps;
  await watchForLostGroups(deps, ending.signal);
  assert.deepEqual(looks, [0, 60_000, 120_000]);
});
