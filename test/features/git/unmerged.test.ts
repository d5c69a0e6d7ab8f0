// Tests what a stored request with a commit counts as, and on which server it runs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { changeStartedAt, type Request } from "../../../src/core/records/request.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { isBeingChecked } from "../../../src/dispatch/after-change/check.ts";
import { commitStepParts } from "../../../src/dispatch/render/commit-steps.ts";
import { pastChangesPort } from "../../../src/dispatch/request/past-changes.ts";
import { type CommitSubject, createRun } from "../../../src/features/git/run/run.ts";

const change = { kind: "commit", delivery: "pullRequest", system: "gitea", identity: "a", repository: "acme/deploy" };

test("Guarantee (git): A pull request counts as a change only from its merge on", async () => {
  const counts = async (state: string, commit: object) => {
    const execution = { startedAt: 1, steps: [{ index: 0, state }], commit };
    const request = {
      state: "verifying",
      plan: { changes: [change] },
      afterChange: {},
      execution,
    } as unknown as Request;
    const store = {
      requests: { list: async () => [request] },
      incidents: { privateIncidentsFor: async () => new Set() },
    };
    const past = await pastChangesPort({ store } as unknown as CommitSubject["deps"]).list("coupons");
    return [isBeingChecked(request), changeStartedAt(request), past.length];
  };
  assert.deepEqual(await counts("proposed", {}), [false, null, 0]);
  assert.deepEqual(await counts("written", { landed: { at: 2 } }), [true, 2, 1]);
});

test("however a request ends after its merge, its card says what becomes of the commit, and calls no step skipped", () => {
  const commit = { id: "abcdef012", url: "https://git.example.com/c" };
  const shown = (state: string, progress: object, autoUndo?: object) => {
    const plan = { changes: [{ ...change, branch: "main", apps: [{ app: { name: "shop" }, isSyncedByBot: false }] }] };
    const request = { state, endedAt: 1, plan, autoUndo, execution: { commit: { commit, ...progress } } };
    return JSON.stringify(commitStepParts(request as unknown as Request));
  };
  for (const state of ["superseded", "unconfirmed", "unknown", "cancelled", "failed"]) {
    const unsynced = shown(state, { landed: commit });
    const synced = shown(state, { landed: commit, isSynced: true });
    assert.match(unsynced, state === "failed" ? /main\. The next sync deploys it/ : /main and will still be deployed/);
    assert.match(synced, /abcdef0 is in main and synced/);
    assert.doesNotMatch(unsynced + synced, /skipped/);
    assert.match(shown(state, {}), /^(?!.*is in main).*skipped/);
  }
  assert.doesNotMatch(shown("superseded", { landed: commit, isSynced: true }, { state: "undone" }), /reverted/);
  assert.doesNotMatch(shown("done", { landed: commit, isSynced: true }), /reverted|watched/);
});

test("Guarantee (git): A commit runs only on the server and in the repository that were approved", () => {
  const same = { system: "gitea", identity: "a", settings: { name: "acme/deploy" } };
  const isRefused = (other: object) =>
    isRefusal(
      createRun({
        change,
        deps: { systems: { repositories: () => [{ ...same, ...other }] } },
      } as unknown as CommitSubject),
    );
  const others = [{}, { system: "gitea/other" }, { identity: "b" }, { settings: { name: "acme/other" } }];
  assert.deepEqual(others.map(isRefused), [false, true, true, true]);
});
