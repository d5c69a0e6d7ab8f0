// Shows that the real control plane dials only 127.0.0.1.
// The forbidden targets are this test's own listeners on other loopback addresses, so a broken guard reaches no other machine.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { after, before, describe, type TestContext, test } from "node:test";
import { startTestCluster, type TestCluster } from "./start.ts";
import { createNamespace, output } from "./test-cluster.ts";
import { until } from "./until.ts";

const namespace = `egress-${process.pid}-${Date.now().toString(36)}`;
const refused = /403 The test bed dials only 127\.0\.0\.1/;

interface Listener {
  readonly port: number;
  connections(): number;
}

async function listen(t: TestContext, host: string): Promise<Listener> {
  assert.match(host, /^127\./);
  let connections = 0;
  const server = createServer((socket) => {
    connections += 1;
    socket.destroy();
  });
  await once(server.listen(0, host), "listening");
  t.after(() => void server.close());
  return { port: (server.address() as AddressInfo).port, connections: () => connections };
}

describe("the test bed's outgoing connections", () => {
  let cluster: TestCluster;
  const admin = (...args: readonly string[]): Promise<string> =>
    output(cluster.kubectl("admin", "-n", namespace, ...args));
  const send = (verb: string, object: object): Promise<string> =>
    output(cluster.kubectlWithInput("admin", JSON.stringify(object), "-n", namespace, verb, "-f", "-"));

  before(async () => {
    cluster = await startTestCluster();
    await createNamespace(cluster, namespace);
  });

  after(async () => {
    await cluster?.kubectl("admin", "delete", "namespace", namespace, "--wait=false");
    await cluster?.stop();
  });

  /** A Service with a listener on its cluster IP. */
  async function createService(t: TestContext, name: string): Promise<Listener> {
    const spec = { ports: [{ name: "https", port: 443 }] };
    await send("create", { apiVersion: "v1", kind: "Service", metadata: { name }, spec });
    const listener = await listen(t, await admin("get", "service", name, "-o", "jsonpath={.spec.clusterIP}"));
    await admin(
      "patch",
      "service",
      name,
      "--type=merge",
      "-p",
      JSON.stringify({ spec: { ports: [{ name: "https", port: listener.port }] } }),
    );
    return listener;
  }

  /** Registers a webhook for the ConfigMaps with a label of its name. Returns the error of creating one. */
  async function callWebhook(t: TestContext, name: string, clientConfig: object): Promise<string> {
    const labels = { [namespace]: name };
    const webhook = {
      name: `${name}.countersign.test`,
      clientConfig,
      objectSelector: { matchLabels: labels },
      rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] }],
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
    };
    const configuration = {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "ValidatingWebhookConfiguration",
      metadata: { name: `${namespace}-${name}` },
      webhooks: [webhook],
    };
    await send("create", configuration);
    t.after(() => send("delete", configuration));
    const configMap = { apiVersion: "v1", kind: "ConfigMap", metadata: { generateName: "probe-", labels } };
    return until({ what: "a call of the webhook", withinMs: 60_000 }, () =>
      send("create", configMap).then(() => undefined, String),
    );
  }

  test("a webhook with a URL on 127.0.0.1 is dialled", async (t) => {
    const listener = await listen(t, "127.0.0.1");
    assert.doesNotMatch(await callWebhook(t, "local", { url: `https://127.0.0.1:${listener.port}/` }), refused);
    assert.ok(listener.connections() > 0);
  });

  test("a webhook behind a Service that names 127.0.0.1 is dialled", async (t) => {
    const { port, connections } = await listen(t, "127.0.0.1");
    const spec = { type: "ExternalName", externalName: "127.0.0.1" };
    await send("create", { apiVersion: "v1", kind: "Service", metadata: { name: "named" }, spec });
    assert.doesNotMatch(await callWebhook(t, "named", { service: { namespace, name: "named", port } }), refused);
    assert.ok(connections() > 0);
  });

  test("a webhook with the URL of another address is not dialled", async (t) => {
    const listener = await listen(t, "127.0.0.2");
    assert.match(await callWebhook(t, "url", { url: `https://127.0.0.2:${listener.port}/` }), refused);
    assert.equal(listener.connections(), 0);
  });

  test("a webhook behind a cluster IP is not dialled", async (t) => {
    const { port, connections } = await createService(t, "webhook");
    assert.match(await callWebhook(t, "service", { service: { namespace, name: "webhook", port } }), refused);
    assert.equal(connections(), 0);
  });

  test("an APIService behind a Service with another address is not dialled", async (t) => {
    const { port, connections } = await listen(t, "127.0.0.2");
    const external = { type: "ExternalName", externalName: "127.0.0.2" };
    await send("create", { apiVersion: "v1", kind: "Service", metadata: { name: "api" }, spec: external });
    const group = `${namespace}.countersign.test`;
    const apiService = {
      apiVersion: "apiregistration.k8s.io/v1",
      kind: "APIService",
      metadata: { name: `v1.${group}` },
      spec: {
        group,
        version: "v1",
        groupPriorityMinimum: 100,
        versionPriority: 100,
        service: { namespace, name: "api", port },
      },
    };
    await send("create", apiService);
    t.after(() => send("delete", apiService));
    const message = await until({ what: "the check of the APIService", withinMs: 60_000 }, async () => {
      const text = await admin("get", "apiservice", `v1.${group}`, "-o", "jsonpath={.status.conditions[0].message}");
      return text.includes("127.0.0.2") ? text : undefined;
    });
    assert.match(message, refused);
    assert.equal(connections(), 0);
  });
});
