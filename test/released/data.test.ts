// Tests that each past release's stored data opens fully, and that its pending work continues.

import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { approve, waitForCardText } from "../support/chat.ts";
import { findInFiles } from "../support/find-in-files.ts";
import { ben, chloe } from "../support/test-env.ts";
import { plantedSecrets, plantSecrets } from "./planted-secrets.ts";
import { releaseIn, releases } from "./releases.ts";
import { openSavedDemo } from "./saved-demo.ts";
import { stories } from "./stories.ts";
import { describeStory, type Story } from "./story.ts";
import { assertNamed, newestCard, replaced } from "./story-3b64685.ts";

const holdsNoSecret: Story = (opened) => {
  test("after its requests, returns and undos have run, no file has a secret that its plans had", () => {
    assert.deepEqual(findInFiles(join(opened().directory, "data"), plantedSecrets), []);
  });
};

for (const [name, parts] of Object.entries(stories))
  describeStory(
    `${name}, kept in a file`,
    async (t) => {
      const demo = await openSavedDemo(t, releaseIn(name), { hasDemoLimits: true });
      plantSecrets(join(demo.directory, "data"));
      await demo.open();
      return demo;
    },
    [...parts, holdsNoSecret],
  );

test("each release has tests of what it stored", () => {
  assert.deepEqual(Object.keys(stories).toSorted(), releases.map(({ name }) => name).toSorted());
});

test("what would do or risk something else today is asked anew, and the difference is named", async (t) => {
  const other = await openSavedDemo(t, releaseIn("3b64685"));
  // The same comes of a rule that was mended: a fact that the approvers of then read is none any more.
  const search = other.cluster.objects.get({ kind: "Deployment", namespace: "shop", name: "search" });
  if (search === undefined) throw new Error("the sample cluster has no search");
  other.cluster.objects.put({ ...search, metadata: { ...search.metadata, labels: {}, annotations: {} } });
  other.slack.setChannel("#platform-approvals", { kind: "private" });
  await other.open();
  const card = await newestCard(other, "r-m0avxhs");
  await approve(other, chloe, card);
  assertNamed(await waitForCardText(other, card, replaced), /no risk any more: Helm's release search owns it/);
  const anew = await newestCard(other, "r-m0avxhs");
  for (const voter of [ben, chloe]) await approve(other, voter, anew);
  await waitForCardText(other, anew, /is done and verified/);
});
