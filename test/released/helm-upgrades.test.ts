// Tests that the current program runs the Helm upgrade and the promotion that the program of a0ea4e8 left waiting.
import assert from "node:assert/strict";
import { test } from "node:test";
import { makeBotAdmin, workload } from "../scenarios/ways/stage.ts";
import { approve, oneApproval, requestChange, waitForCardText } from "../support/chat.ts";
import { installRelease, storedRelease, useFakeHelm, webChart } from "../support/helm-release.ts";
import { startProgram } from "../support/program.ts";
import { digestOf, startStaging } from "../support/promotion.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startTestEnv } from "../support/test-env.ts";
import { programOf } from "./program.ts";
import { releaseIn } from "./releases.ts";

test("a0ea4e8: a waiting Helm upgrade, promotion and patch of what Helm owns keep their digests", async (t) => {
  useFakeHelm(t);
  const staging = await startStaging(t);
  const testEnv = await startTestEnv(t, { config: (text) => staging.config(oneApproval(text)) });
  makeBotAdmin(testEnv);
  const names = ["upgraded", "promoted", "patched"];
  for (const name of names) installRelease(testEnv, webChart(name));
  staging.cluster.objects.put(workload("promoted", { tag: "v2", namespace: "shop" }));
  staging.cluster.advance(5_000);
  const old = await startProgram(t, testEnv, await programOf(t, releaseIn("a0ea4e8")), { PATH: process.env.PATH });
  const cards = [
    await requestChange(testEnv, ana, "helm upgrade upgraded --set replicaCount=3 -n shop --cluster production"),
    await requestChange(testEnv, ana, "promote promoted to production"),
    await requestChange(testEnv, ana, "scale production:shop/patched 3"),
  ];
  assert.equal(await old.stop(), 0);

  await testEnv.startBot({ pace: noRateLimit });
  for (const card of cards) {
    await approve(testEnv, ben, card);
    assert.match(await waitForCardText(testEnv, card, /is done|failed|replaced/), /is done and verified/);
  }
  assert.deepEqual(
    names.map((name) => storedRelease(testEnv, "shop", name).config),
    [{ replicaCount: 3 }, { image: { tag: `v2@${digestOf("registry.example/promoted:v2")}` } }, {}],
  );
});
