// Tests `rollback` on an Argo Rollout.
import assert from "node:assert/strict";
import { test } from "node:test";
import { at } from "../../demo/cluster/json.ts";
import { seedRollouts } from "../../demo/cluster/seed/rollouts.ts";
import { until } from "../cluster/until.ts";
import { pace } from "../support/procedures.ts";
import { carriedOut, oneApproval, tell } from "../support/talk.ts";
import { ana, startTown } from "../support/town.ts";

test("rollback aborts a Rollout in the middle of an update, and undoes it afterwards", async (t) => {
  const town = await startTown(t, { config: oneApproval });
  const { objects } = town.cluster;
  seedRollouts(objects);
  await town.startBot({ pace });
  await until({ what: "the first pause", withinMs: 60_000 }, async () =>
    at(objects.get({ kind: "Rollout", namespace: "releases", name: "recommender" }), "status", "pauseConditions"),
  );
  assert.match(await carriedOut(town, ana, "rollback recommender"), /Rollback of recommender by abort/);
  assert.match(await tell(town, ana, "rollback releases/rollout/recommender"), /Rollback of recommender by undo/);
});
