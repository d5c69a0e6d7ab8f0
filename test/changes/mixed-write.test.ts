// Tests that one write which changes two things of a dependency counts by the one that can do more harm.
import assert from "node:assert/strict";
import { test } from "node:test";
import { updateHistory } from "../../src/dispatch/history/update.ts";
import { RecentChanges } from "../../src/integrations/kubernetes/recent/recent.ts";
import { start } from "../approvals/make.ts";
import { object, update } from "../dispatch/execute/samples.ts";
import { Stage } from "../dispatch/execute/stage.ts";

const kind = { ...object.kind, group: "apps", kind: "Deployment", resource: "deployments" };
const web = { ...object, kind, name: "web" };
const db = { ...object, kind, name: "db" };

function version(generation, { image = "db:v1", replicas = 1, paused = false }) {
  const managedFields = [{ manager: "ci", operation: "Update", time: new Date(start + generation).toISOString() }];
  return {
    metadata: { name: "db", namespace: "shop", generation, resourceVersion: String(generation), managedFields },
    spec: { replicas, paused, template: { spec: { containers: [{ name: "db", image }] } } },
  };
}

/** Returns the effect on `web` of one write to `db`, which a request of the bot made or somebody else. */
async function effectOf(from, to, isRequested) {
  const [before, after] = [version(1, from), version(1_001, to)];
  const recent = new RecentChanges(() => start + 1_001);
  const sink = recent.workloadSink(kind);
  sink.listing();
  sink.put({ ...before, metadata: { ...before.metadata, managedFields: [] } });
  sink.listed();
  sink.put(after);

  const { stored } = new Stage({ changes: [{ ...update, object: db, before, after }], known: "written" });
  const requests = isRequested ? [{ ...stored, id: "r-other", endedAt: start + 2_000 }] : [];
  const related = { readAt: start, objects: [{ kind: "Deployment", namespace: "shop", name: "db" }] };
  const workloads = { get: async () => ({ writes: [], harms: [], related }), put: async () => {} };
  const list = async (query) => (query.object.endsWith("/db") ? requests : []);
  const store = { workloads, requests: { list }, transact: (work) => work({ workloads }) };
  const cluster = { info: { name: "production" }, kindOf: async () => kind, changes: async (q) => recent.seen(q) };

  const { history } = await updateHistory(
    { store, clusters: { get: () => cluster } },
    {
      object: web,
      cluster,
      request: new Stage({ changes: [update], known: "written" }).stored,
      readAt: start,
      windowMs: 600_000,
      isTroubled: false,
      health: () => ({ at: start, onsets: [], absent: [] }),
    },
  );
  return history.writes.find(({ request }) => (request !== undefined) === isRequested).effect;
}

for (const isRequested of [false, true]) {
  const writer = isRequested ? "a request" : "somebody else";

  test(`more replicas do not clear what ${writer} changed with them`, async () => {
    assert.equal(await effectOf({}, { replicas: 2 }, isRequested), "none");
    assert.equal(await effectOf({}, { replicas: 2, image: "db:v2" }, isRequested), "at-once");
    assert.equal(await effectOf({ paused: true }, { replicas: 2 }, isRequested), "at-once");
  });

  test(`a dependency that ${writer} switched off counts as that, whatever changed with it`, async () => {
    assert.equal(await effectOf({}, { replicas: 0, image: "db:v2" }, isRequested), "at-start");
    assert.equal(await effectOf({ paused: true }, { replicas: 0 }, isRequested), "at-start");
  });
}
