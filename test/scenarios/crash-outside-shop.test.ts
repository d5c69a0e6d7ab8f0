// Tests that `crashOnePod` leads to the same verdict however soon after the cluster's start a test calls it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { numberAt } from "../../src/core/json/json.ts";
import { approve, oneApproval, requestChange } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { pause } from "../support/pause.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";
import { cardSaying, crashOnePod, imageOf, podsOf } from "../support/undo-if-worse.ts";

test("a crash in another namespace is not put down to checkout, which has only just begun to fail", async (t) => {
  const env = await startTestEnv(t, { config: oneApproval });
  env.cluster.objects.put(deployment({ namespace: "data", name: "web", image: imageOf("v1"), replicas: 2 }));
  const hasCheckoutRestarted = (): boolean =>
    podsOf(env, "checkout").some((pod) => numberAt(pod, 0, "status", "containerStatuses", 0, "restartCount") > 0);
  while (!hasCheckoutRestarted()) await pause();
  const clock = new JumpClock();
  await env.startBot({ clock, pace: noRateLimit });
  const card = await requestChange(env, ana, `set image data/web web=${imageOf("v2")}`);
  await approve(env, ben, card);
  await cardSaying(env, card, /Done and verified/);

  crashOnePod(env, "web", "data");

  assert.match(await withFastTime(clock, cardSaying(env, card, /Worse|Needs a look/)), /Worse: pods restart/);
});
