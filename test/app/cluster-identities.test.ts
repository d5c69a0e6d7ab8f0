// Tests which first answer binds a cluster's name, and what replicas that share a store learn of each other.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { AcceptedClusters } from "../../src/app/cluster-identities.ts";
import type { ClusterConfig } from "../../src/core/config/config.ts";
import type { Store } from "../../src/core/ports/store.ts";
import { appendAudit } from "../../src/dispatch/append-audit.ts";
import { acceptCluster } from "../../src/dispatch/execute/accept-cluster.ts";
import { withStore } from "../support/test-env.ts";

const address = "https://gateway.example";

function inStore(t: TestContext, work: (start: typeof startOn, store: Store) => Promise<void>): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "countersign-"));
  t.after(() => rmSync(directory, { recursive: true }));
  return withStore(directory, (store) => work(startOn, store));
}

async function startOn(store: Store, ...names: readonly string[]) {
  const clusters = names.map((name) => ({ name }) as ClusterConfig);
  const config = { clusters, dataDirectory: join(tmpdir(), "countersign-no-such-directory") };
  const accepted = new AcceptedClusters({ config, store, auditChannel: "C1" });
  await accepted.start(new Map(names.map((name) => [name, address])));
  const answer = async (cluster: string, uid: string) =>
    (await accepted.check({ cluster, uid, address }, async () => undefined))?.message ?? "ok";
  return { accepted, answer };
}

test("Guarantee (policy): A new or silent name does not become a second name of an accepted cluster without approval", (t) =>
  inStore(t, async (start, store) => {
    const first = await start(store, "live", "also-live", "silent", "late");
    assert.deepEqual([await first.answer("live", "u1"), await first.answer("also-live", "u1")], ["ok", "ok"]);
    const second = await start(store, "live", "silent", "late", "new");
    for (const name of ["silent", "new"]) assert.match(await second.answer(name, "u1"), /It is the cluster live\./);
    assert.equal(await second.answer("late", "u2"), "ok");
    await start(store, "live");
    assert.match(await (await start(store, "late")).answer("late", "u3"), /Another cluster answers as late/);
  }));

test("a name that was silent does not take the cluster of a new name", (t) =>
  inStore(t, async (start, store) => {
    await start(store, "silent");
    const second = await start(store, "silent", "new");
    assert.equal(await second.answer("new", "u1"), "ok");
    assert.match(await second.answer("silent", "u1"), /It is the cluster new\./);
  }));

test("Guarantee (policy): All replicas offer the cluster that one of them saw, and follow its approval", (t) =>
  inStore(t, async (start, store) => {
    const [one, two] = [await start(store, "live"), await start(store, "live")];
    assert.equal(await one.answer("live", "u1"), "ok");
    assert.match(await two.answer("live", "u2"), /Another cluster/);
    assert.equal(await one.answer("live", "u1"), "ok");
    assert.deepEqual(await one.accepted.replaced(), [
      { cluster: "live", accepted: "u1", answered: "u2", knownAs: null },
    ]);
    await store.transact((tx) =>
      acceptCluster(tx, { cluster: "live", uid: "u2", by: "a request" }, (event) => appendAudit(tx, event, "C1")),
    );
    assert.equal(await two.answer("live", "u2"), "ok");
    await one.accepted.refresh();
    assert.match(await one.answer("live", "u1"), /Another cluster/);
  }));
