// Tests the line about a workload's use on the card of a change of requests or limits: its source, and who sees it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { plainText } from "../../src/core/messages/plain-text.ts";
import { refuse } from "../../src/core/refusal.ts";
import { findResized, recentUseLine } from "../../src/dispatch/lookups/recent-use.ts";
import { refTo } from "../commands/make.ts";

const object = { ...refTo("StatefulSet"), name: "cart" };
const workload = (memory: string, image = "cart:1") => ({
  spec: { template: { spec: { containers: [{ name: "app", image, resources: { limits: { memory } } }] } } },
});
const resizedTo = (after: object) => findResized({ object, before: workload("256Mi"), after });
const mebibytes = 2 ** 20;
const never = () => new Promise(() => {});

const history = [
  { ownerKind: "StatefulSet", workload: "cart", container: "app", memoryPeak: 400 * mebibytes, cpu: 0.25 },
  { ownerKind: "StatefulSet", workload: "cart-db", container: "app", memoryPeak: 9_000 * mebibytes },
];
const usage = ["cart-0", "cart-db-0"].map((name, index) => ({
  name,
  container: "app",
  cpuMillicores: 30,
  memoryBytes: (200 + 5_000 * index) * mebibytes,
}));

async function line({
  limit = "1Gi",
  mayRead = ["diagnose", "top"],
  past = async () => new Map([["shop", history]]),
  present = async () => usage,
} = {}) {
  const cluster = { usage: present };
  const clusters = { get: () => cluster, as: () => clusters };
  const server = { key: "prometheus", clusters: [], gauge: { containerUse: past } };
  // Time passes only once nothing else is left to do.
  const clock = { now: () => 0, wait: () => new Promise((resolve) => setImmediate(resolve)) };
  const audience = async ({ verb, signalServers }) =>
    mayRead.includes(verb) && (verb === "top" || signalServers[0] === server.key);
  const deps = { clock, clusters, systems: { gauges: () => [server] } };
  const found = await recentUseLine(deps, resizedTo(workload(limit)), {
    audience,
    reader: async () => ({}),
    withinMs: 1,
  });
  return `${found.isWarning ? "! " : ""}${plainText(found.text)}`;
}

test("the peak is compared with the new limit", async () => {
  assert.equal(await line(), "Peak of the last 7 days: memory 400Mi, CPU mostly under 250m.");
  assert.match(await line({ limit: "300Mi" }), /^! .*memory 400Mi \(the new limit is too low for that\)/);
  assert.equal(resizedTo(workload("1Gi", "cart:2")), null);
});

test("without the peak it gives the use now, and without that it says so", async () => {
  const failures = [never, async () => refuse("target-unreachable", "No.", ""), () => Promise.reject(new Error("no"))];
  for (const failing of failures) {
    assert.equal(await line({ past: failing }), "Use now, not its peak: memory 200Mi, CPU 30m.");
    assert.equal(await line({ past: failing, present: failing }), "Its use is unknown.");
  }
});

test("Guarantee (approvals): A card shows a workload's use only from a source that all its readers may read", async () => {
  assert.match(await line({ mayRead: ["top"] }), /^Use now/);
  assert.equal(await line({ mayRead: [] }), "Its use is not shown, because a reader lacks the right.");
});

test("a CronJob's containers are those of its Job's template", () => {
  const [before, after] = ["256Mi", "1Gi"].map((memory) => ({ spec: { jobTemplate: workload(memory) } }));
  assert.equal(findResized({ object, before, after })?.containers[0].memory, 1_024 * mebibytes);
});
