// Lets the real controllers judge the forecast of random changes. ../README.md has the method and the variables.
import assert from "node:assert/strict";
import { appendFileSync } from "node:fs";
import { test } from "node:test";
import { startTestCluster } from "../../cluster/start.ts";
import { isFullRun } from "../../support/property-runs.ts";
import { openApi } from "./api.ts";
import { countFigures, describeResult } from "./figures.ts";
import { playLane, type Result } from "./lane.ts";
import { startMirror } from "./mirror.ts";
import { openAdapter } from "./plan.ts";
import { readSchemas } from "./schema.ts";
import { startWaits } from "./settle.ts";

const { FORECAST_CHANGES, FORECAST_SEED = "7301", FORECAST_LOG } = process.env;
const changes = Number(FORECAST_CHANGES ?? (isFullRun ? 200 : 30));

/** Each series needs some steps to steer, and the test bed has 254 addresses for Services. */
const lanes = Math.min(40, Math.ceil(changes / 3));

test(`the real controllers do what the forecast says, in ${changes} changes of seed ${FORECAST_SEED}`, async (t) => {
  assert.ok(Number.isInteger(changes) && changes > 0, "FORECAST_CHANGES is a positive whole number");
  assert.match(FORECAST_SEED, /^\d{1,10}$/, "FORECAST_SEED is a whole number");

  // It changes nodes, so it never joins a cluster that others use.
  const cluster = await startTestCluster({ environment: { ...process.env, TEST_KUBECONFIG: "" } });
  const api = openApi(cluster);
  const clusters = await openAdapter(cluster);
  t.after(async () => {
    await Promise.all([api.close(), clusters.close()]);
    await cluster.stop();
  });
  const bed = { api, clusters, schemas: await readSchemas(api), waits: await startWaits(api, startMirror(api)) };

  const results: Result[] = [];
  const report = (result: Result): void => {
    results.push(result);
    if (FORECAST_LOG !== undefined)
      appendFileSync(FORECAST_LOG, `${JSON.stringify({ says: describeResult(result), ...result })}\n`);
  };
  const ends = await Promise.allSettled(
    Array.from({ length: lanes }, (_, lane) =>
      playLane(bed, `s${FORECAST_SEED}-${lane}`, Math.floor((changes + lane) / lanes), report),
    ),
  );

  const figures = countFigures(results);
  t.diagnostic(JSON.stringify(figures));
  const describe = (test: (result: Result) => boolean): string => results.filter(test).map(describeResult).join("\n");
  assert.deepEqual(
    ends.flatMap((end) => (end.status === "rejected" ? String(end.reason) : [])),
    [],
  );
  assert.equal(
    figures.misses,
    0,
    describe(({ isMiss }) => isMiss),
  );
  assert.ok(
    figures.falseAlarms <= changes / 10,
    describe(({ falseAlarms }) => falseAlarms.length > 0),
  );
  assert.ok(
    figures.unknown <= changes / 10,
    describe(({ isUnknown }) => isUnknown),
  );
  assert.ok(figures.harmful >= changes / 4, `only ${figures.harmful} changes were harmful`);
});
