// Tests that work in progress in the store of 886f920 continues, and that each timer fires when due.
import assert from "node:assert/strict";
import { test } from "node:test";
import { galleryPercent } from "../../demo/cluster/seed/storefront.ts";
import { type Json, numberAt } from "../../src/core/json/json.ts";
import { approve, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { until, waitForPost } from "../support/incidents.ts";
import { withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, chloe, eve, finn } from "../support/test-env.ts";
import type { Story } from "./story.ts";
import { isGoneFrom, jumpTo } from "./story-steps.ts";

export const continues: Story = (opened) => {
  test("the open incident takes a note, its follow-up is done, and it is resolved", async () => {
    const demo = opened();
    await sendCommand(demo, ana, "note inc-2 release 41 is back");
    await sendCommand(demo, finn, "followup done inc-2.1");
    await sendCommand(demo, ana, "incident resolve inc-2 rolled back");
    assert.match(
      await sendCommand(demo, ana, "incident timeline inc-2"),
      /support has 40.*release 41 is back.*resolved it/s,
    );
    assert.doesNotMatch(await sendCommand(demo, ana, "followups open"), /alert on missing settings/);
  });

  test("the access review takes its next answer", async () => {
    await sendCommand(opened(), eve, "access review keep ar-4bff6e-2 because the operators need it");
    assert.match(await sendCommand(opened(), eve, "access review"), /1 for you to answer.*ar-4bff6e-4/s);
  });

  test("the quarantine is lifted, and its CronJob runs again", async () => {
    const demo = opened();
    const held = () => demo.cluster.objects.get({ kind: "CronJob", namespace: "reporting", name: "revenue-report" });
    assert.match(JSON.stringify(held()?.spec), /"suspend":true/);
    const card = await requestChange(demo, ana, "unquarantine reporting/orders because the rows are back");
    for (const voter of [ben, chloe]) await approve(demo, voter, card);
    await waitForCardText(demo, card, /is done and verified/);
    assert.doesNotMatch(JSON.stringify(held()?.spec), /"suspend":true/);
  });

  test("the grant and the drill end at their times", async () => {
    const demo = opened();
    const isGranted = () => JSON.stringify(demo.cluster.objects.list("RoleBinding", "data")).includes("r-ngh6rj9");
    const cart = () => demo.cluster.objects.get({ kind: "StatefulSet", namespace: "shop", name: "cart" }) as Json;
    assert.deepEqual([isGranted(), numberAt(cart(), -1, "spec", "replicas")], [true, 0]);
    await jumpTo(demo, "2026-12-26T04:06:00Z");
    await until(demo, () => !isGranted() && numberAt(cart(), -1, "spec", "replicas") === 3);
    await isGoneFrom(demo, "temp", "r-ngh6rj9|r-s2tpwtg");
  });

  test("the canary passes its first step, and goes back when the second fails", async () => {
    const demo = opened();
    await withFastTime(
      demo.clock,
      waitForPost(demo, "#payments", /\(canary r-mzxs45a\).*Went back at 50%.*The limit is 1%/),
    );
    assert.equal(galleryPercent(demo.cluster.objects), 0);
  });

  test("the schedule starts its run at its next time, without a new approval", async () => {
    const demo = opened();
    const loads = () => demo.cluster.objects.list("Job", "data").filter((job) => /load-r-/.test(job.metadata.name));
    const before = loads().length;
    await jumpTo(demo, "2026-12-27T01:14:50Z");
    await withFastTime(demo.clock, waitForPost(demo, "#payments", /Nightly pipeline is done \(run (?!r-zhamb4b)/));
    assert.equal(loads().length, before + 1);
    assert.doesNotMatch(await sendCommand(demo, ana, "schedules"), /Next:[^·]*2026-12-27/);
  });

  test("the suspension ends at its time", async () => {
    const demo = opened();
    const app = () => demo.cluster.objects.get({ kind: "Application", namespace: "argocd", name: "website" });
    const syncsItself = () => /"automated":\{(?![^}]*"enabled":false)/.test(JSON.stringify(app()?.spec));
    assert.equal(syncsItself(), false);
    await jumpTo(demo, "2026-12-27T03:04:00Z");
    await until(demo, syncsItself);
    await isGoneFrom(demo, "temp", "r-mztkqce");
  });

  test("the delegation, the upgrade window and the access review end at their times", async () => {
    const demo = opened();
    await jumpTo(demo, "2027-01-02T03:05:00Z");
    await isGoneFrom(demo, "temp", "d-9bpper9|up-d162b1");
    await waitForPost(demo, "#platform-approvals", /^Access review ar-4bff6e (?!.* is open).*2 kept/);
  });
};
