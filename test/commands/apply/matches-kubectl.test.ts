// Tests that `apply` on the sample cluster gives the objects that kubectl gave on a real control plane.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { type SampleCluster, startSampleCluster } from "../../../demo/cluster/cluster.ts";
import { type JsonObject, mapAt, textAt } from "../../../src/core/json/json.ts";
import { type ByBot, openByBot } from "./by-bot.ts";
import { type ApplyCase, cases, definition } from "./cases.ts";
import { comparable, withoutOwners } from "./comparable.ts";
import { readRecorded } from "./recorded.ts";

const namespace = "shop";
const plurals: Readonly<Record<string, string>> = {
  ConfigMap: "/api/v1/namespaces/shop/configmaps",
  Secret: "/api/v1/namespaces/shop/secrets",
  Service: "/api/v1/namespaces/shop/services",
  ServiceAccount: "/api/v1/namespaces/shop/serviceaccounts",
  Deployment: "/apis/apps/v1/namespaces/shop/deployments",
  Shelf: "/apis/tables.example/v1/namespaces/shop/shelves",
};
const directory = mkdtempSync(join(tmpdir(), "apply-leaves-"));
let sample: SampleCluster;
let us: ByBot;

before(async () => {
  sample = await startSampleCluster({
    tokens: { token: { user: "admin", groups: ["system:masters"] } },
    seed: [{ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }, definition as never],
    clock: { kind: "stepped", startMs: Date.UTC(2026, 0, 1) },
  });
  const kubeconfig = join(directory, "kubeconfig");
  sample.kubeconfig("admin", kubeconfig);
  us = await openByBot(kubeconfig);
});
after(async () => {
  await us?.close();
  await sample?.stop();
  rmSync(directory, { recursive: true, force: true });
});

async function send(method: string, path: string, body?: JsonObject): Promise<JsonObject> {
  const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
  const answer = await fetch(`${sample.url}${path}`, {
    method,
    headers: { authorization: "Bearer token", "content-type": type },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  const said = (await answer.json()) as JsonObject;
  assert.ok(answer.ok, JSON.stringify(said));
  return said;
}

/** With the owners that it had on the real control plane. */
async function plant(object: JsonObject): Promise<string> {
  const collection = plurals[textAt(object, "kind")] ?? "";
  await send("POST", collection, object);
  const path = `${collection}/${textAt(object, "metadata", "name")}`;
  await send("PATCH", path, { metadata: { managedFields: mapAt(object, "metadata").managedFields ?? [] } });
  return path;
}

const caseOf = (name: string): ApplyCase => cases.find((one) => one.name === name) ?? assert.fail(`no case ${name}`);

for (const { name, isRefused, made, left } of readRecorded())
  test(name, async () => {
    const path = await plant(made);
    const outcome = await us.apply(caseOf(name), namespace);
    const [found, wanted] = [comparable(await send("GET", path)), comparable(left)];
    if (outcome.startsWith("already-so")) return assert.deepEqual(withoutOwners(found), withoutOwners(wanted));
    if (isRefused) assert.match(outcome, /^field-conflict/);
    else assert.equal(outcome, "written");
    return assert.deepEqual(found, wanted);
  });

const kept = readRecorded().find(({ name }) => name === "client-side-removed") ?? assert.fail("it is recorded");
const renamed = (object: JsonObject, name: string): JsonObject => ({
  ...object,
  metadata: { ...mapAt(object, "metadata"), name },
});

for (const done of [0, 1, 2, 3])
  test(`a process that ends after ${done} of its calls leaves an object that the next apply finishes`, async () => {
    const one = { ...caseOf(kept.name), name: `killed-${done}` };
    const path = await plant(renamed(kept.made, one.name));
    const match = { method: "PATCH", path };
    await us.apply(one, namespace, () => {
      if (done > 0) sample.failNext(match, { slowMs: 1, times: done });
      sample.failNext(match, { reset: true, times: 20 });
    });
    sample.clearFaults();
    const { data } = await send("GET", path);
    assert.deepEqual(data, done < 2 ? kept.made.data : kept.left.data, "no call leaves half of the change");
    assert.match(await us.apply(one, namespace), done < 2 ? /^written/ : /^already-so/);
    const [found, wanted] = [await send("GET", path), kept.left].map(comparable);
    assert.deepEqual(mapAt(found).data, mapAt(wanted).data);
    assert.deepEqual(mapAt(found).owners, mapAt(wanted).owners);
  });

test("what this bot applied under its own name, as it once did, goes with the manifest too", async () => {
  const name = "once-ours";
  const owner = { manager: "countersign", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1" };
  const fieldsV1 = { "f:data": { "f:change": {}, "f:gone": {}, "f:keep": {} } };
  const metadata = { name, namespace, managedFields: [{ ...owner, fieldsV1 }] };
  const data = { keep: "1", change: "1", gone: "1" };
  const path = await plant({ apiVersion: "v1", kind: "ConfigMap", metadata, data });
  const applied = { apiVersion: "v1", kind: "ConfigMap", data: { keep: "1", change: "2" } };
  assert.equal(await us.apply({ name, made: [], applied }, namespace), "written");
  assert.deepEqual((await send("GET", path)).data, { keep: "1", change: "2" });
});
