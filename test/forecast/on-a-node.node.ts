// Lets a real kubelet and real requests judge the forecast of mounts and traffic. The cases run side by side.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { Clusters } from "../../src/core/ports/clusters.ts";
import type { Finding } from "../../src/kubernetes/forecast/finding.ts";
import { startTestCluster } from "../cluster/start.ts";
import { openApi } from "./judge/api.ts";
import type { Change } from "./judge/draw.ts";
import { collectionOf, kindOf } from "./judge/objects.ts";
import { openAdapter, preview, takeForecast, toCall } from "./judge/plan.ts";
import { buildApplication } from "./node/application.ts";
import { type Case, cases, type Harm } from "./node/cases.ts";
import { isAnswering, merge, type Place, pathOf, waitForPods } from "./node/observe.ts";

function toChange(target: JsonObject, [, path, value]: Case["change"]): Change {
  if (path === undefined) return { kind: "delete", target, propagation: "Background" };

  const steps = path.split(".").map((step) => (/^\d+$/.test(step) ? Number(step) : step));
  return { kind: "edit", target, edit: { path: steps, value } };
}

/** Each unknown and each other high risk stays in the list, so that a harmless change must have none. */
function listForecast(findings: readonly Finding[]): readonly string[] {
  const risks = findings.flatMap((finding) => (finding.kind === "risk" ? finding.risk : []));
  const isStuck = risks.some(({ kind }) => kind === "cannot-start");

  const harms = risks.flatMap(({ kind, level, says }) => {
    if (kind === "cannot-start") return "stuck";
    // A lesser outage lasts until new pods are ready.
    if (kind === "outage") return level === "high" || isStuck ? "cut" : [];
    return level === "high" || kind === "unknown-effect" ? says : [];
  });
  return [...new Set(harms)].toSorted();
}

async function listObserved(place: Place, kind: string): Promise<readonly Harm[]> {
  // A running pod keeps its files, so only a further pod shows what is missing.
  if (kind === "ConfigMap" || kind === "Secret") await merge(place, "Deployment", { spec: { replicas: 2 } });

  const harms: Harm[] = [];
  if ((await waitForPods(place)) === "stuck") harms.push("stuck");
  if (!(await isAnswering(place))) harms.push("cut");
  return harms.toSorted();
}

async function play(clusters: Clusters, place: Place, { start, change: wanted, harms }: Case): Promise<void> {
  const { api, namespace } = place;
  for (const object of buildApplication(namespace, start))
    await api.send("POST", collectionOf(kindOf(object), namespace), object);
  assert.equal(await waitForPods(place), "ready");
  assert.ok(await isAnswering(place), "the Service answers before the change");

  const [kind] = wanted;
  const change = toChange(await api.send("GET", pathOf(place, kind)), wanted);
  const planned = await preview(clusters, change);
  assert.ok(planned, "the cluster takes the change");
  const forecast = listForecast(await takeForecast(clusters, planned));

  const { method, path, body, contentType } = toCall(change);
  await api.send(method, path, body, contentType);

  const observed = await listObserved(place, kind);
  assert.deepEqual({ forecast, observed }, { forecast: harms.toSorted(), observed: harms.toSorted() });
}

test("a real node does what the forecast says of mounts and traffic", { concurrency: true }, async (t) => {
  const cluster = await startTestCluster();
  const api = openApi(cluster);
  const clusters = await openAdapter(cluster);
  t.after(async () => {
    await Promise.all([api.close(), clusters.close()]);
    await cluster.stop();
  });

  await Promise.all(
    Object.entries(cases).map(([name, one], index) =>
      t.test(name, () => play(clusters, { api, namespace: `forecast-${index}` }, one)),
    ),
  );
});
