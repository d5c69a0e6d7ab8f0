// Tests that what 8f88b5e left under way goes on, and ends at its time.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sendCommand } from "../support/chat.ts";
import { lineOf, until, waitForPost } from "../support/incidents.ts";
import { ana } from "../support/test-env.ts";
import { cardSaying } from "../support/undo-if-worse.ts";
import type { Story } from "./story.ts";
import { browserOf } from "./story-8f88b5e-web.ts";
import { contentOf, isGoneFrom, jumpTo, replicas, savedCard, skippingWaits, waitForReturn } from "./story-steps.ts";

/** The return is due 81 seconds after the stop, so it comes before the votes. */
export const resumesWork: Story = (opened) => {
  test("search gets its earlier replicas at its time, and its image keeps the armed undo", async () => {
    const demo = opened();
    assert.equal(replicas(demo, "shop", "search"), 3);
    await jumpTo(demo, "2027-01-05T15:42:08Z");
    await waitForReturn(demo, "r-69ms7dt");
    assert.equal(replicas(demo, "shop", "search"), 2);
    assert.match(lineOf(savedCard(demo, "r-fm6stfv")), /Undo if worse until .* 2027-01-05 17:3\d UTC/);
  });

  test("the plugin's job is awaited until it is done, and is not started again", async () => {
    const demo = opened();
    const card = savedCard(demo, "r-8q9h2cw");
    assert.doesNotMatch(card.text, /is done|unknown|fail/);
    demo.servers.flagJobs.set("/jobs/7", "done");
    await skippingWaits(demo, cardSaying(demo, card, /is done and verified/));
    assert.ok(!demo.servers.flagWrites.some(({ path }) => path === "/jobs"));
  });
};

export const endsInTurn: Story = (opened) => {
  test("the variable is removed at its time, and both grants have ended by then", async () => {
    const demo = opened();
    const isGranted = () => JSON.stringify(demo.cluster.objects.list("RoleBinding", "data")).includes("r-2e965yd");
    assert.ok(isGranted());
    assert.match(contentOf(demo, "Deployment shop recommendations"), /LOG_LEVEL/);

    await jumpTo(demo, "2027-01-05T21:33:30Z");
    await waitForReturn(demo, "r-naq22cj");
    assert.doesNotMatch(contentOf(demo, "Deployment shop recommendations"), /LOG_LEVEL/);
    await until(demo, () => !isGranted());
    await isGoneFrom(demo, "temporary", "r-kakcrbt");
  });

  test("the schedule starts its run at its next time, without a new approval", async () => {
    const demo = opened();
    await jumpTo(demo, "2027-01-06T01:14:58Z");
    await skippingWaits(demo, waitForPost(demo, "#payments", /Nightly pipeline is done/));
    assert.doesNotMatch(await sendCommand(demo, ana, "schedules"), /Next:[^·]*2027-01-06/);
  });

  test("Ben's session lasts until its time, and no longer", async () => {
    const demo = opened();
    const pathOfPage = async () => (await browserOf(demo, "ben").open("/web")).url.pathname;
    assert.equal(await pathOfPage(), "/web");
    await jumpTo(demo, "2027-01-06T03:33:00Z");
    assert.equal(await pathOfPage(), "/web/enter");
  });
};
