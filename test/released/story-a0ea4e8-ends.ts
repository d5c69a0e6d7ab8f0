// Tests that what a0ea4e8 stored with an end holds until then, and no longer.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sendCommand } from "../support/chat.ts";
import { lineOf, until, waitForPost } from "../support/incidents.ts";
import { ben } from "../support/test-env.ts";
import type { Story } from "./story.ts";
import { open, savedMessage, watchesIn } from "./story-a0ea4e8-watches.ts";
import { isGoneFrom, jumpTo, skippingWaits } from "./story-steps.ts";

export const endsOnTime: Story = (opened) => {
  test("the grant ends at its time", async () => {
    const demo = opened();
    const isGranted = () => JSON.stringify(demo.cluster.objects.list("RoleBinding", "data")).includes("r-gnzkvee");
    assert.ok(isGranted());
    await jumpTo(demo, "2026-12-28T18:54:06Z");
    await until(demo, () => !isGranted());
    await isGoneFrom(demo, "temp", "r-gnzkvee");
  });

  test("the mute ends at its time, in its message", async () => {
    const demo = opened();
    // Ana's sign-in expires before the mute does, which would suspend her watch.
    await demo.slack.as(ben).command("#shop", "/ops", "watch shop");
    await waitForPost(demo, "#shop", /now watches production:shop.*By <@U0BEN0001>/);
    assert.match(lineOf(savedMessage(demo, open.disk)), /Muted by/);
    await jumpTo(demo, "2026-12-29T17:54:03Z");
    await skippingWaits(demo, waitForPost(demo, "#shop", /^Alert DiskFilling in shop: full in about 20 h/));
    assert.doesNotMatch(lineOf(savedMessage(demo, open.disk)), /Muted by/);
  });

  test("the freeze holds, and it and the watch of marketing end at their times", async () => {
    const demo = opened();
    const restart = () => sendCommand(demo, ben, "restart web/blog --dry-run");
    assert.match(await restart(), /⛔.*fz-rtqz/s);
    assert.match(await watchesIn(demo, "#payments"), /production:marketing/);
    await jumpTo(demo, "2027-01-27T17:54:06Z");
    await waitForPost(demo, "#payments", /watch of production:marketing has ended\. Its time is over/);
    await isGoneFrom(demo, "freezes", "fz-rtqz");
    assert.doesNotMatch(await restart(), /fz-rtqz/);
  });
};
