// Tests that the changes that a0ea4e8 left under way go on: a pull request, a rollout that crashes, and an armed undo.
import assert from "node:assert/strict";
import { test } from "node:test";
import { waitForCardText } from "../support/chat.ts";
import { lineOf, waitForPost } from "../support/incidents.ts";
import { writesFor } from "../support/scenario-steps.ts";
import { cardSaying, crashOnePod } from "../support/undo-if-worse.ts";
import type { SavedDemo } from "./saved-demo.ts";
import type { Story } from "./story.ts";
import { imageOf, replicas, savedCard, skippingWaits } from "./story-steps.ts";

/** Fails unless the undo that was stored with the request writes once. */
export async function waitForUndo(demo: SavedDemo, id: string): Promise<void> {
  const undone = /Worse: pods restart.*Undone and verified by (r-\w+)/;
  const says = await skippingWaits(demo, cardSaying(demo, savedCard(demo, id), undone));
  assert.equal(writesFor(demo.cluster, undone.exec(says)?.[1] ?? "").length, 1);
}

/** Passes the pull request's check. Argo CD runs until the request has ended, and a watch has posted any `release`. */
export async function waitForMerge(demo: SavedDemo, id: string, release?: RegExp): Promise<string> {
  demo.git.passCheck(`countersign/${id}`);
  const ended = async () => {
    const says = await waitForCardText(demo, savedCard(demo, id), /is done and verified|fail|not /);
    assert.match(says, /is done and verified/);
    if (release !== undefined) await waitForPost(demo, "#payments", release);
    return says;
  };
  return demo.git.withArgoCd(() => skippingWaits(demo, ended()));
}

export const resumes: Story = (opened) => {
  test("the change that was not yet judged is found worse and undone, without being written again", async () => {
    const demo = opened();
    await waitForUndo(demo, "r-979p0e8");
    assert.match(imageOf(demo, "portal", "login"), /login:v2\.4\.0$/);
    assert.deepEqual(writesFor(demo.cluster, "r-979p0e8"), []);
  });

  test("the armed undo runs when a pod crashes", async () => {
    const demo = opened();
    assert.equal(replicas(demo, "shop", "search"), 3);
    assert.match(lineOf(savedCard(demo, "r-datg2er")), /Undo if worse until .* 2026-12-28 18:56 UTC/);
    crashOnePod(demo, "search");
    await waitForUndo(demo, "r-datg2er");
    assert.equal(replicas(demo, "shop", "search"), 2);
  });

  test("the open pull request is merged when its check passes, no other is opened, and the watch posts its release", async () => {
    const demo = opened();
    const states = () => demo.git.repository.pullRequests.map(({ state }) => state);
    assert.deepEqual(states(), ["merged", "open"]);
    const says = await waitForMerge(demo, "r-a1jj6gv", /^Release of coupons is healthy.*v1\.6\.0/);
    assert.match(says, /Merged.*pull request #2.*Synced/s);
    assert.deepEqual(states(), ["merged", "merged"]);
    assert.match(imageOf(demo, "marketing", "coupons"), /coupons:v1\.6\.0$/);
  });
};
