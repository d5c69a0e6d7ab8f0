// Tests that `describe` begins with each container's image, resources and variables, and hides what the YAML hides.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { JsonObject } from "../../src/core/json/json.ts";
import { redact } from "../../src/core/secrets/secrets.ts";
import { openVerbHarness } from "./harness.ts";

const bench = await openVerbHarness();
after(() => bench.close());

async function describePod(name: string, spec: JsonObject): Promise<string> {
  bench.sample.objects.put({ apiVersion: "v1", kind: "Pod", metadata: { name, namespace: "shop" }, spec }, "kubectl");
  return redact(await bench.read(`describe shop/pod/${name}`));
}

test("workloads and CronJobs begin with the image and the resources", async () => {
  for (const target of ["payments", "shop/sts/cart", "data/cronjob/nightly-load"]) {
    const [, top = ""] =
      /^(?:.*\n){1,2}?(\S+ \S+:\S+\nMemory: .*\nCPU: .*)/.exec(await bench.read(`describe ${target}`)) ?? [];
    assert.match(top, /Memory: (?:no request|request \w+), (?:no limit|limit \w+)/, target);
  }
  assert.doesNotMatch(await bench.read("describe payments --yaml"), /Memory: /);
});

test("the program comes first, then sidecars and init containers, and references name their source", async () => {
  const env = [
    { name: "LEVEL", value: "info" },
    { name: "DB_PASSWORD", valueFrom: { secretKeyRef: { name: "db", key: "password" } } },
    { name: "NODE", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } },
  ];
  const resources = {
    requests: { cpu: "100m", memory: "512Mi", "nvidia.com/gpu": 1 },
    limits: { memory: "1Gi", "nvidia.com/gpu": 1 },
  };
  const shown = await describePod("three", {
    initContainers: [
      { name: "migrate", image: "migrate:1" },
      { name: "proxy", image: "proxy:1", restartPolicy: "Always" },
    ],
    containers: [{ name: "app", image: "app:1", resources, env, envFrom: [{ configMapRef: { name: "settings" } }] }],
  });
  const expected = [
    "app app:1",
    "Memory: request 512Mi, limit 1Gi",
    "CPU: request 100m, no limit",
    "nvidia.com/gpu: request 1, limit 1",
    "LEVEL=info",
    "DB_PASSWORD from Secret db/password",
    "NODE from spec.nodeName",
    "* from ConfigMap settings",
    "proxy (sidecar) proxy:1",
  ];
  assert.ok(shown.includes(expected.join("\n")), shown);
  assert.match(shown, /proxy \(sidecar\).*migrate \(init\) migrate:1/s);
});

test("Guarantee (secrets): The variables with which describe begins hide what its YAML hides", async () => {
  const env = [
    { name: "DB_PASSWORD", value: "hunter2" },
    { name: "DB_URL", value: `postgres://${"u".repeat(62)}:hunter3hunter3@db/shop` },
    { name: "OPTS", value: "-Xmx1g\n-Dpassword=hunter4" },
  ];
  const shown = await describePod("secretive", { containers: [{ name: "app", image: "app:1", env }] });
  assert.match(shown, /DB_PASSWORD=\*\*\*.*\nDB_URL=postgres:.*\nOPTS=-Xmx1g/);
  assert.doesNotMatch(shown, /hunt/);
});
