// Tests that readers of one overview share "no doubt" only if they have read the same Services.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkServices } from "../../src/commands/cluster/workloads/status-services.ts";

const ref = (kind, uid) => ({ cluster: "production", kind: { kind }, namespace: "shop", name: "web", uid });
const template = {
  metadata: { labels: { app: "web" } },
  spec: { containers: [{ name: "web", ports: [{ containerPort: 8080 }] }] },
};

function service(resourceVersion, targetPort) {
  const spec = { selector: { app: "web" }, ports: [{ port: 80, targetPort }] };
  return { ref: ref("Service", "s"), object: { metadata: { name: "web", resourceVersion }, spec } };
}

async function healthsAfter(lists) {
  const row = { object: ref("Deployment", "d"), health: "healthy", ready: 1 };
  const overview = { workloads: [row], templateOf: () => template };
  const scope = { kind: "namespace", namespace: "shop" };
  const common = { cluster: { shared: {} }, scope, overview, checks: { denies: () => null }, rollouts: [] };

  const healths = [];
  for (const items of lists) {
    const checked = await checkServices({ ...common, list: async () => ({ items, gaps: [] }) });
    healths.push(checked.overview.workloads[0].health);
  }
  return healths;
}

test("a reader who sees no Service does not hide a fault from the next", async () => {
  const faulty = [service("1", 9090)];
  assert.deepEqual(await healthsAfter([[], faulty, faulty]), ["healthy", "port-mismatch", "port-mismatch"]);
});

test("a Service that has changed is compared again", async () => {
  assert.deepEqual(await healthsAfter([[service("1", 8080)], [service("2", 9090)]]), ["healthy", "port-mismatch"]);
});
