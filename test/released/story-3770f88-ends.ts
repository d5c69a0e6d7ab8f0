// Tests that what 3770f88 left under way goes on, and ends at its time: three writes to search, a grant and saved rows.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sendCommand, sendCommandUntilSettled } from "../support/chat.ts";
import { lineOf, until } from "../support/incidents.ts";
import { ana } from "../support/test-env.ts";
import { cardSaying, crashOnePod } from "../support/undo-if-worse.ts";
import type { Story } from "./story.ts";
import {
  contentOf,
  imageOf,
  isGoneFrom,
  jumpTo,
  replicas,
  savedCard,
  skippingWaits,
  waitForReturn,
} from "./story-steps.ts";

const search = "Deployment shop search";

/** It is due 25 seconds after the stop, so it comes before the votes. */
export const returnsScale: Story = (opened) => {
  test("search gets its earlier replicas at its time, and keeps the two writes before", async () => {
    const demo = opened();
    await waitForReturn(demo, "r-k7qf7g7");
    assert.equal(replicas(demo, "shop", "search"), 2);
    assert.match(contentOf(demo, search), /^(?=.*search:v1\.20\.0).*LOG_LEVEL/);
  });
};

export const endsWrites: Story = (opened) => {
  test("when a pod crashes, the stored history names a second possible cause, so the armed undo does not run", async () => {
    const demo = opened();
    const card = savedCard(demo, "r-5h2jnee");
    assert.match(lineOf(card), /Undo if worse until .* 2027-01-02 13:18 UTC/);

    crashOnePod(demo, "search");
    const says = await skippingWaits(demo, cardSaying(demo, card, /Needs a look|Worse/));
    assert.match(says, /another change may be the cause/);
    // The release's approvals channel is public, and one of the two titles has a value.
    const causes = /v1\.20\.0.*\(r-5h2jnee\).*LOG_LEVEL=debug.*\(r-a5xcavy\)/;
    assert.doesNotMatch(says, /LOG_LEVEL/);
    await demo.slack.waitUntil(
      () => demo.slack.directMessages(ana).find((one) => causes.test(lineOf(one))),
      "the causes",
    );
    assert.match(imageOf(demo, "shop", "search"), /search:v1\.20\.0$/);
  });

  test("the variable is removed at its time, and the grant has ended by then", async () => {
    const demo = opened();
    const isGranted = () => JSON.stringify(demo.cluster.objects.list("RoleBinding", "data")).includes("r-kvdtexd");
    assert.ok(isGranted());

    await jumpTo(demo, "2027-01-02T17:19:00Z");
    await waitForReturn(demo, "r-a5xcavy");
    assert.doesNotMatch(contentOf(demo, search), /LOG_LEVEL/);
    await until(demo, () => !isGranted());
    await isGoneFrom(demo, "temp", "r-kvdtexd");
  });

  test("the saved rows are gone after their seven days, and so is the output that showed them", async () => {
    const demo = opened();
    const read = "sql ledger --saved-rows r-q87dhbw --dry-run";
    assert.match(await sendCommand(demo, ana, read), /2 deleted in public\.invoice_lines/);

    await jumpTo(demo, "2027-01-09T11:19:00Z");
    assert.match(await sendCommandUntilSettled(demo, ana, read, /2 deleted/), /^The saved rows of r-q87dhbw are gone/);
    assert.match(await sendCommand(demo, ana, "output r-4bvx6vh"), /^The output of r-4bvx6vh has expired/);
  });
};
