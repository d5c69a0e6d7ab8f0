// Tests that what 868c6e6 stored with an end holds until then, and no longer: edits for a time, output and a freeze.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sendCommand } from "../support/chat.ts";
import { until } from "../support/incidents.ts";
import { ana, ben } from "../support/test-env.ts";
import type { Story } from "./story.ts";
import { contentOf, isGoneFrom, jumpTo, waitForReturn } from "./story-steps.ts";

const returns = [
  ["r-q7evrgg", "10:30:24", "Deployment storefront gallery-v2", /"replicas":2\b/],
  ["r-zp9v2tn", "13:40:00", "Deployment monitoring alert-router", /"limits":\{[^}]*"memory":"128Mi"/],
  ["r-tsmxnzj", "16:11:00", "Deployment shop search", /^(?!.*LOG_LEVEL)/],
] as const;

const returning =
  (edits: readonly (typeof returns)[number][]): Story =>
  (opened) => {
    for (const [id, time, object, earlier] of edits)
      test(`${object} gets its earlier value at its time, without a vote`, async () => {
        const demo = opened();
        assert.doesNotMatch(contentOf(demo, object), earlier);
        await jumpTo(demo, `2026-12-31T${time}Z`);
        await waitForReturn(demo, id);
        assert.match(contentOf(demo, object), earlier);
      });
  };

/** It is due within two minutes of the stop, so it comes before the votes. */
export const returnsFirstEdit = returning(returns.slice(0, 1));

export const endsEdits: Story = (opened) => {
  returning(returns.slice(1))(opened);

  test("the edit through Git returns by a pull request of its own", async () => {
    const demo = opened();
    const { repository, passCheck, withArgoCd } = demo.git;
    const opening = () => repository.pullRequests.find(({ state }) => state === "open");
    assert.match(contentOf(demo, "Deployment marketing coupons"), /BANNER/);
    await jumpTo(demo, "2027-01-02T10:12:00Z");
    await until(demo, () => opening() !== undefined);
    await withArgoCd(() => {
      passCheck(opening()?.head ?? "");
      return waitForReturn(demo, "r-jg3cyzj");
    });
    assert.doesNotMatch(repository.read("main", "apps/coupons/deployment.yaml") ?? assert.fail(), /BANNER/);
    assert.doesNotMatch(contentOf(demo, "Deployment marketing coupons"), /BANNER/);
  });

  test("the output is gone after its 24 hours", async () => {
    assert.match(await sendCommand(opened(), ana, "output r-rdw77rb"), /^The output of r-rdw77rb has expired/);
  });

  test("the freeze holds its workload and no other, and ends at its time", async () => {
    const demo = opened();
    const restart = (name: string) => sendCommand(demo, ben, `restart storefront/${name} --dry-run`);
    assert.match(await restart("gallery-v1"), /⛔.*fz-w2mr/s);
    assert.doesNotMatch(await restart("gallery-v2"), /⛔/);
    await jumpTo(demo, "2027-01-20T10:11:00Z");
    await isGoneFrom(demo, "freezes", "fz-w2mr");
    assert.doesNotMatch(await restart("gallery-v1"), /⛔/);
  });
};
