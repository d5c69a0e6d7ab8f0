// Tests that a diagnosis names the Helm releases that it could not read.
import assert from "node:assert/strict";
import { test } from "node:test";
import { mapAt } from "../../src/core/json/json.ts";
import { refuse } from "../../src/core/refusal.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { Gathering } from "../../src/diagnosis/gather/gathering.ts";
import { gatherHelmReleases } from "../../src/diagnosis/gather/helm-releases.ts";
import { fakeCluster } from "./fake-cluster.ts";
import { deployment } from "./objects.ts";

const { cluster } = fakeCluster([]);
const forbidden = async () => refuse("cluster-forbids", "Forbidden.", "Ask an admin.");

async function unread(table: typeof cluster.table, annotations: Record<string, string>): Promise<readonly string[]> {
  const gathering = new Gathering({ ...cluster, shared: { ...cluster.shared, table } }, systemClock, 60_000);
  gathering.add([{ ...deployment(), metadata: { ...mapAt(deployment(), "metadata"), annotations } }]);
  await gatherHelmReleases(gathering, null);
  return gathering.facts({ at: 0, target: null }).unread;
}

test("a Helm release is named as not read only if its Secrets could not be listed", async () => {
  const ofHelm = { "meta.helm.sh/release-name": "till" };
  assert.match((await unread(forbidden, ofHelm)).join("\n"), /^Helm releases not read: shop\/till\. /);
  assert.deepEqual(await unread(cluster.shared.table, ofHelm), []);
  assert.deepEqual(await unread(forbidden, {}), []);
});
