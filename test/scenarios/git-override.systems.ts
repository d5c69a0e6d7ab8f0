// Tests that the card names the base whose image a commit overrides. The fake Argo CD deploys the base as it is.
import assert from "node:assert/strict";
import { delimiter } from "node:path";
import { test } from "node:test";
import { applicationOf, imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { messageText, requestChange } from "../support/chat.ts";
import { startGitTestEnv } from "../support/git.ts";
import { renderingPath } from "../support/real-renderer.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana } from "../support/test-env.ts";

process.env.PATH = `${await renderingPath()}${delimiter}${process.env.PATH}`;

test("the card says that releases in the base will miss the app", async (t) => {
  const manifest = manifestOf("flyers", "v1");
  const testEnv = await startGitTestEnv(t, {
    delivery: "commit",
    build: () => new Map([[manifestPath("flyers"), manifest]]),
    apps: [applicationOf("flyers", "automated")],
    files: {
      "base/kustomization.yaml": "resources: [flyers.yaml]\n",
      "base/flyers.yaml": manifest,
      "apps/flyers/kustomization.yaml": "resources: [../../base]\n",
    },
  });
  await testEnv.startBot({ pace: noRateLimit });
  const card = await requestChange(testEnv, ana, `set image flyers app=${imageOf("flyers", "v2")}`);
  assert.match(messageText(card), /The commit overrides base\/flyers\.yaml at .*no longer reach this app/);
});
