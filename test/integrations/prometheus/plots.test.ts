// Tests what `metrics` plots beside the values, and what it says when there are too many.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { loadFake } from "../../../demo/fakes/index.ts";
import { emptyScope } from "../../../src/core/config/cluster-scope.ts";
import type { Systems } from "../../../src/core/ports/systems.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { metrics } from "../../../src/integrations/prometheus/metrics.ts";
import type { Prometheus } from "../../../src/integrations/prometheus/port.ts";
import { system } from "../../../src/integrations/prometheus/system.ts";
import { commandContext, refTo, refusedAs } from "../../commands/make.ts";
import { portOf, serveFake } from "../../support/serve-fake.ts";

const fakeSystem = await loadFake(system);
const api = await serveFake({ after }, fakeSystem);
const usual = portOf({ after }, system, api, fakeSystem);

async function answer(args: object, port: Prometheus = usual) {
  const systems = {
    instances: () => [{ name: "one", title: "Prometheus", clusters: [], clusterScope: emptyScope, port }],
  } as unknown as Systems;
  const facts = await metrics.observe?.({ systems }, args, commandContext);
  return isRefusal(facts) ? facts : metrics.answer?.(facts, args, commandContext);
}

test("errors are plotted with the threshold of their alert", async () => {
  const rules = await usual.rules();
  const target = { kind: "object", object: refTo("Deployment") };
  const said = await answer({ query: "errors", target }, { ...usual, rules: async () => rules });
  assert.ok(!isRefusal(said));
  assert.deepEqual(said?.attachments[0]?.picture?.bounds, [{ value: 0.05, says: "alert HighErrorRate" }]);
});

for (const [count, says] of [
  [5_000, /5000 series.* `\/ops metrics up --since 1h --step 9m`/],
  [50_000, /50000 series.* Name labels, or use sum/],
] as const)
  test(`${count} series over an hour are refused with what would fit`, async () => {
    api.failNext("GET", { status: 200, text: " ".repeat(4_100_000) });
    const at = async () => ({ series: [{ labels: {}, samples: [[0, count] as const] }], warnings: [] });
    assert.match(refusedAs(await answer({ query: "up", since: 3_600_000 }, { ...usual, at })), says);
  });

test("the first line says when the values begin later than the period asked for", async () => {
  const dayMs = 86_400_000;
  const summaryOf = async (keptDays: number) => {
    const samples = [keptDays, 0].map((days) => [commandContext.requestedAt - days * dayMs, 1] as const);
    const over = async () => ({ series: [{ labels: {}, samples }], warnings: [] });
    const said = await answer({ query: "up", since: 60 * dayMs }, { ...usual, over });
    return isRefusal(said) ? said.message : (said?.summary ?? "");
  };
  assert.match(await summaryOf(15), /^This covers only the last 15d of the 60d asked for/);
  assert.match(await summaryOf(60), /^1 series over 60d/);
});
