// Tests that a plot's lines show no values that were not measured.
import assert from "node:assert/strict";
import { test } from "node:test";
import { burstPlot } from "../../../src/commands/cluster/logs/log-answer.ts";
import { buildPicture } from "../../../src/integrations/prometheus/plot.ts";

function plotted(perMinute: readonly number[], untilMs: number) {
  const query = { text: "", level: null, namespace: "shop", cluster: null, pods: null, fromMs: 0, untilMs };
  const found = {
    lines: [],
    patterns: [],
    patternSampleSize: null,
    warnings: [],
    where: "shop",
    server: "Loki",
    zone: "UTC",
  };
  return burstPlot({ ...found, query, perMinute })[0]?.picture?.series[0]?.points.map(([, count]) => count);
}

test("a minute that has just begun does not end a burst, but may begin one", () => {
  assert.deepEqual(plotted([0, 0, 9, 9, 1], 245_000), [0, 0, 9, 9]);
  assert.deepEqual(plotted([0, 0, 9, 9, 1], 300_000), [0, 0, 9, 9, 1]);
  assert.deepEqual(plotted([0, 0, 0, 0, 9], 245_000), [0, 0, 0, 0, 9]);
});

test("a line has a gap where Prometheus has no values", () => {
  const samples = [0, 1, 7, 8].map((minute) => [minute * 60_000, 1] as const);
  const range = { fromMs: 0, untilMs: 480_000, stepMs: 60_000, zone: "UTC" };
  const { series } = buildPicture({ ...range, title: "up", unit: "", series: [{ labels: {}, samples }], limits: [] });
  assert.deepEqual(
    series[0]?.points.map(([, value]) => value),
    [1, 1, null, 1, 1],
  );
});
