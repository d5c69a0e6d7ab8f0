// Tests a bot with `installation` through the whole bot: the label of its grants, and a change of the name.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { mapAt } from "../../src/core/json/json.ts";
import { requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { bindingOf, grantAndApprove, startGrantsEnv } from "../support/grants.ts";
import { rateLimitRefillMs } from "../support/scenario-steps.ts";
import { ana, dev } from "../support/test-env.ts";

test("Guarantee (kubernetes): A bot's installation can't change while one of its grants is active, so no grant loses its reaper", async (t) => {
  const here = await startGrantsEnv(t, (text) => `${text}\ninstallation: team-b\n`);
  const { testEnv, clock } = here;
  const { objects } = testEnv.cluster;
  const role = objects.get({ kind: "ClusterRole", name: "countersign:grant:read-logs" });
  objects.put({ ...role, metadata: { name: "countersign.team-b:grant:read-logs" } });
  const id = await grantAndApprove(here, `grant <@${dev}> read-logs on shop for 2h because of checkout`);
  assert.deepEqual(mapAt(bindingOf(testEnv.cluster, id), "metadata", "labels"), { "countersign.dev/grant.team-b": id });

  writeFileSync(testEnv.configFile, readFileSync(testEnv.configFile, "utf8").replace("team-b", "team-c"));
  clock.jump(rateLimitRefillMs);
  assert.match(await sendCommand(testEnv, ana, "policy apply because of a new name"), /while temporary access/);
  await sendCommand(testEnv, ana, `revoke ${id}`);
  await testEnv.idle();
  clock.jump(rateLimitRefillMs);
  const card = await requestChange(testEnv, ana, "policy apply because of a new name");
  assert.match(await waitForCardText(testEnv, card, /waits/), /The bot restarts to apply installation/);
});
