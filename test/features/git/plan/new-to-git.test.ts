// Tests when a rollback's commit is also decided as the verbs that set its values.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../../../src/core/json/json.ts";
import { type Edit, podSpecPath } from "../../../../src/core/records/edit.ts";
import { commandsForNewValues } from "../../../../src/features/git/plan/new-to-git.ts";
import { applyEdits } from "../../../../src/kubernetes/edits.ts";
import { changeFrom, deployment, head, hostDown, refOf } from "./samples.ts";

const container = [...podSpecPath, "containers", { name: "app" }];
const image: Edit = { path: [...container, "image"], before: "web:2", after: "web:1" };
const inGit = deployment(2, { template: { spec: { containers: [{ name: "app", image: "web:2" }] } } });
const earlier = "b".repeat(40);

interface Case {
  readonly edits?: readonly Edit[];
  readonly draft?: object;
  /** By default the cluster has the new values already. */
  readonly live?: JsonObject;
  readonly approved?: readonly object[];
  readonly requests?: readonly object[];
  /** The commits that the app has synced. */
  readonly synced?: readonly string[];
  /** What each of them renders. By default it has the new values. */
  readonly declared?: object;
  readonly unmerged?: object;
}

async function verbsFor({ edits = [image], draft = { restores: {} }, synced = [], ...given }: Case) {
  const after = applyEdits(inGit, edits);
  const deps = {
    clock: { now: () => 0 },
    store: {
      requests: { list: async () => given.requests ?? [] },
      incidents: { privateIncidentsFor: async () => new Map() },
    },
  };
  const input = {
    decided: { draft },
    clusters: new Map(),
    commandContext: { approved: given.approved },
    live: { ref: refOf(inGit), object: given.live ?? after },
    source: { index: 0, app: { object: { status: { history: synced.map((revision) => ({ revision })) } } } },
  };
  const git = {
    branch: { commit: head, repository: { commitsBetween: async () => given.unmerged ?? { commits: [] } } },
    declaredAt: async () => given.declared ?? after,
  };
  const commit = { edits, objects: [changeFrom(inGit, after)] };
  return (await commandsForNewValues(deps as never, input as never, git as never, commit)).map(({ verb }) => verb);
}

test("a running image that Git never had is decided as `set image`, and any other field as `apply`", async () => {
  assert.deepEqual(await verbsFor({}), ["set image"]);
  const others = [
    [...container, "workingDir"],
    [...podSpecPath, "nodeSelector", "image"],
  ];
  for (const path of others) assert.ok((await verbsFor({ edits: [{ path, after: "x" }] })).includes("apply"));
});

test("nothing more is asked for another verb, or for values that don't run yet", async () => {
  assert.deepEqual(await verbsFor({ draft: {} }), []);
  assert.deepEqual(await verbsFor({ live: inGit }), []);
});

test("nothing more is asked for values that a rollback by the bot wrote", async () => {
  const plan = { restored: {}, changes: [changeFrom(inGit, applyEdits(inGit, [image]))] };
  const execution = { startedAt: 0, steps: [{ index: 0, state: "written" }] };
  assert.deepEqual(await verbsFor({ requests: [{ id: "r-1", plan, execution }] }), []);
});

test("an approved request keeps its first answer", async () => {
  const approvedWith = (...sameAs: readonly object[]) => [{ kind: "commit", sameAs }];
  assert.deepEqual(await verbsFor({ approved: approvedWith() }), []);
  const runsJob = approvedWith({ verb: "apply", sideEffect: "The commit also runs Job migrate" });
  assert.deepEqual(await verbsFor({ approved: runsJob }), []);
  // Stored plans are recognised by this text.
  const sideEffect = "The commit gives Git values that it is not known to have had";
  const approved = approvedWith({ verb: "set image", sideEffect });
  assert.deepEqual(await verbsFor({ approved, synced: [earlier] }), ["set image"]);
});

test("Git had the values only if an earlier, synced commit of the branch is known to render them", async () => {
  assert.deepEqual(await verbsFor({ synced: [earlier, head] }), []);
  const others: readonly Case[] = [
    { synced: [head] },
    { synced: [earlier], unmerged: { commits: [{}] } },
    { synced: [earlier], unmerged: hostDown },
    { synced: [earlier], declared: inGit },
    { synced: [earlier], declared: hostDown },
  ];
  for (const given of others) assert.deepEqual(await verbsFor(given), ["set image"], JSON.stringify(given));
});
