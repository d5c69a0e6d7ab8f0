// Tests that verifying a result while the store is down ends cleanly and does not crash the process.

import assert from "node:assert/strict";
import { test } from "node:test";
import { StoreUnavailable } from "../../src/core/ports/store.ts";
import type { Request } from "../../src/core/records/request.ts";
import { startVerification } from "../../src/dispatch/execute/verify.ts";
import type { ExecutionContext, Watchers } from "../../src/dispatch/handling.ts";
import { makeStayUp } from "../../src/dispatch/new-pods/stay-up.ts";
import { watchRollout } from "../../src/dispatch/new-pods/watch-rollout.ts";

test("F5: a heartbeat that the store refuses is logged, and nothing is left unhandled", async () => {
  const warned: string[] = [];
  const away = async () => {
    throw new StoreUnavailable("the disk is full");
  };
  const watchers: Watchers = new Map();
  const log = {
    debug() {},
    info() {},
    warn: (message: string) => warned.push(message),
    error: (message: string) => warned.push(message),
  };
  const follow = (_goal: unknown, signal: AbortSignal) =>
    new Promise((resolve) => signal.addEventListener("abort", () => resolve({ kind: "aborted", message: "stopped" })));
  const clock = {
    now: () => 0,
    wait: (_ms: number, signal?: AbortSignal) =>
      new Promise<void>((resolve) => signal?.addEventListener("abort", () => resolve())),
  };
  const store = { requests: { get: away }, transact: away, settings: { get: away } };
  const executing = {
    deps: { clock, log, store },
    clusters: { get: () => ({ follow }) },
    watchers,
    pods: { watchRollout, stayUp: makeStayUp(0) },
  } as unknown as ExecutionContext;
  const request = {
    id: "r-1",
    plan: {
      changes: [],
      verifyWithinMs: 1_000,
      goals: [{ kind: "rollout", object: { cluster: "a", kind: { kind: "Deployment" } } }],
    },
  } as unknown as Request;
  startVerification(executing, request, { runner: "here", fence: 1 });
  const watcher = watchers.get(request.id);
  assert.ok(watcher !== undefined);
  while (warned.length === 0) await new Promise((resolve) => setImmediate(resolve));
  watcher.abort.abort();
  await watcher.ended;
  assert.deepEqual(warned, ["the lease of a watched request was not renewed"]);
});
