// Tests `capacity` through the bot on Debian's Prometheus, with a week of samples from two clusters.
import assert from "node:assert/strict";
import { test } from "node:test";
import { claim, gibibyte, quota } from "../../commands/capacity-stage.ts";
import { answerOf, labelled, startTwoClusterTestEnv } from "../../support/shared-systems.ts";
import { startPrometheus } from "./server.ts";

const day = 86_400;

/** Only the minutes around each six hours have samples, which keeps the blocks few. `valueAt` gets the days ago. */
function series(name: string, labels: string, valueAt: (daysAgo: number) => number | null, now: number): string {
  const lines: string[] = [];
  for (let ago = 7 * day; ago >= 0; ago -= day / 4) {
    const value = valueAt(ago / day);
    if (value !== null) lines.push(`${name}{${labels}} ${value} ${now - ago - 5}\n`);
  }
  return lines.join("");
}

function history(now: number): string {
  const volume = (metric: string, cluster: string, node: string, valueAt: (daysAgo: number) => number | null) =>
    series(
      `kubelet_volume_stats_${metric}_bytes`,
      `cluster="${cluster}",node="${node}",namespace="shop",persistentvolumeclaim="uploads"`,
      valueAt,
      now,
    );
  const used = (ago: number) => (80 - 2 * ago) * gibibyte;
  const pods = 'cluster="prod-eu-1",namespace="shop",resourcequota="team",resource="services"';
  return [
    // The pod moved to another node, and for a day both reported the volume.
    volume("used", "prod-eu-1", "a", (ago) => (ago >= 3 ? used(ago) : null)),
    volume("used", "prod-eu-1", "b", (ago) => (ago <= 4 ? used(ago) : null)),
    volume("used", "staging", "c", () => 85 * gibibyte),
    volume("available", "prod-eu-1", "b", (ago) => 100 * gibibyte - used(ago)),
    volume("available", "staging", "c", () => 15 * gibibyte),
    series("kube_resourcequota", `${pods},type="used"`, (ago) => 70 - 5 * ago, now),
    series("kube_resourcequota", `${pods},type="hard"`, () => 100, now),
    "# EOF\n",
  ].join("");
}

test("capacity says what runs out when, from the history of its own cluster", async (t) => {
  const url = await startPrometheus(t, { history: history(Math.floor(Date.now() / 1_000)) });
  const testEnv = await startTwoClusterTestEnv(t, { prometheus: [{ allowPrivateNetwork: true, ...labelled, url }] });
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "100Gi" } } };
  testEnv.cluster.objects.put({ apiVersion: "v1", ...claim("uploads"), spec });
  testEnv.cluster.objects.put({ apiVersion: "v1", ...quota("team", { services: "100" }, { services: "70" }) });

  const production = await answerOf(testEnv, "capacity production:");
  assert.match(production, /Room on \d nodes: .* The largest node, \S+, (could|can't) be lost/);
  assert.match(production, /Quota shop\/team, services, is 70% used, and runs out in about 6 days/);
  assert.match(production, /Volume shop\/uploads is 80% used, and runs out in about 10 days\. .*Expand to 200Gi/);
  const staging = await answerOf(testEnv, "capacity staging:shop");
  assert.match(staging, /shop\/uploads\W+85%\W+over 1 y/);
  assert.doesNotMatch(staging, /runs out in|Room on/);
});
