// Tests that doctor queries each source of logs, traces, metrics and alerts, and names the setting that is wrong.

import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { type TestContext, test } from "node:test";
import { loadFake } from "../../demo/fakes/index.ts";
import type { FakeSystem } from "../../demo/fakes/system/fake.ts";
import { obtainCredential } from "../../src/integrations/cloud/attempt.ts";
import { systems } from "../../src/integrations/index.ts";
import { isOverNats } from "../../src/integrations/system/over-nats.ts";
import { serveFake } from "../support/serve-fake.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { doctorOn } from "./doctor-sources-env.ts";

type Answer = FakeSystem["answer"];

interface Setup {
  readonly settings?: object;
  readonly path?: string;
  readonly serve?: (usual: Answer) => Answer;
}

async function says(t: TestContext, name: string, { settings, path = "", serve = (usual) => usual }: Setup = {}) {
  const system = systems.find((one) => one.name === name);
  assert.ok(system !== undefined && !isOverNats(system));
  const { url, ca } = await serveFake(t, { answer: serve((await loadFake(system)).answer) }, "nothing");
  return doctorOn(t, { [name]: { url: `${url}${path}`, caFile: writeTemporaryFile(t, "ca.pem", ca), ...settings } });
}

const renaming =
  (from: RegExp, to: string): Required<Setup>["serve"] =>
  (usual) =>
  (call) =>
    JSON.parse(JSON.stringify(usual(call)).replaceAll(from, to)) as ReturnType<Answer>;
const always = (body: unknown) => () => () => ({ status: 200, body });
const vector = (...labels: readonly object[]) => ({
  status: "success",
  data: { resultType: "vector", result: labels.map((metric) => ({ metric, value: [0, "1"] })) },
});

const labelled = ["victorialogs", "loki", "elasticsearch", "jaeger", "zipkin", "tempo"];

for (const name of [...labelled, "prometheus", "alertmanager"])
  test(`${name}: doctor says what it found, and names url where the path is wrong`, async (t) => {
    assert.match(await says(t, name), /^ok .*It answers\. Its? \w+/);
    assert.match(await says(t, name, { path: "/graph" }), /^fail .*Check url/);
  });

for (const name of labelled)
  test(`${name}: doctor names a cluster label or alias that finds nothing`, async (t) => {
    const settings = { clusterLabel: "cluster" };
    assert.match(
      await says(t, name, { settings }),
      /^warn .*no value for production.*clusterAliases\. It has: prod-eu-1/,
    );
    assert.match(
      await says(t, name, { settings: { ...settings, clusterAliases: { "prod-eu-1": "production" } } }),
      /^ok/,
    );
    assert.match(await says(t, name, { settings: { clusterLabel: "site" } }), /^(warn|fail) .*clusterLabel/);
  });

test("doctor names the tenant where a server wants one, or has no data of it", async (t) => {
  for (const name of ["loki", "tempo", "prometheus", "alertmanager"])
    assert.match(
      await says(t, name, { serve: () => () => ({ status: 401, text: "no org id\n" }) }),
      /^fail .*as tenant/,
    );
  const empty = { loki: { status: "success" }, victorialogs: { values: [] }, tempo: {}, prometheus: vector() };
  for (const [name, body] of Object.entries(empty))
    assert.match(await says(t, name, { serve: always(body) }), /^(warn|fail) .*tenant/, name);
});

test("doctor names the label or field that does not hold the namespace", async (t) => {
  const exported = ["shop", "data"].map((one) => ({ namespace: "monitoring", exported_namespace: one }));
  assert.match(await says(t, "prometheus", { serve: always(vector(...exported)) }), /^warn .*honor_labels: true/);
  const renamed = always(vector({ kubernetes_namespace: "shop" }));
  assert.match(await says(t, "prometheus", { serve: renamed }), /^warn .*Relabel kubernetes_namespace/);
  const alerts = renaming(/"namespace"/g, '"kubernetes_namespace"');
  assert.match(await says(t, "alertmanager", { serve: alerts }), /^warn .*Copy kubernetes_namespace to namespace/);
  assert.match(await says(t, "jaeger", { serve: renaming(/k8s\.namespace\.name/g, "ns") }), /^warn .*k8sattributes/);
  const settings = { fields: { namespace: "_msg" } };
  assert.match(await says(t, "victorialogs", { settings }), /^warn .*Set fields\.namespace/);
});

test("doctor names the alerts' cluster label where it fits no cluster", async (t) => {
  const serve = renaming(/"labels":\{/g, '"labels":{"cluster":"edge-7",');
  assert.match(await says(t, "alertmanager", { serve }), /^warn .*names no configured cluster: edge-7.*clusterAliases/);
});

test("dataos: an answer of the wrong shape is blamed on the address", async (t) => {
  assert.match(await says(t, "dataos", { serve: always({ page: "home" }) }), /^fail .*not understood.*Check url/);
});

test("a cloud's token endpoint that hangs up has the cause for which doctor names the proxy", async (t) => {
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");
  const url = new URL(`https://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const obtained = obtainCredential({ what: "a cloud", advice: "" }, (calls) =>
    calls.toTokenEndpoint({ url, method: "GET", headers: {}, body: "" }),
  );
  await assert.rejects(obtained, { refusalCause: "no-answer" });
});
