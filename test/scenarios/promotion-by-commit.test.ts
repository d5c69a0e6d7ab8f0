// Tests that a promotion becomes a commit where Argo CD deploys the workload from a configured repository.
import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { imageOf, manifestOf, manifestPath, serviceNamespace } from "../../demo/git/seed.ts";
import { approve, messageText, oneApproval, requestChange, waitForCardText } from "../support/chat.ts";
import { startGitTestEnv } from "../support/git.ts";
import { digestOf, startStaging } from "../support/promotion.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben } from "../support/test-env.ts";

const rules = `  rules:
    - name: staging-first
      when: { verbs: [promotion, set image], environments: production, notHealthy: { in: staging, for: 30m } }
      deny: It must run in staging first.
`;

test("a promotion commits the pinned image", async (t) => {
  const staging = await startStaging(t);
  staging.cluster.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: serviceNamespace } });
  staging.cluster.objects.put(parse(manifestOf("coupons", "v1.5.0")));
  staging.cluster.advance(5_000);
  const testEnv = await startGitTestEnv(t, {
    delivery: "commit",
    config: (text) => staging.config(oneApproval(text).replace("  rules:\n", rules)),
  });
  await testEnv.startBot({ pace: noRateLimit });
  const card = await requestChange(testEnv, ana, "promote coupons to production");
  assert.match(messageText(card), /Promote coupons:v1.5.0 from staging .* by commit.*Healthy in staging/s);
  await approve(testEnv, ben, card);
  assert.match(await waitForCardText(testEnv, card, /is done|failed|not confirmed/), /is done and verified/);
  const version = `v1.5.0@${digestOf(imageOf("coupons", "v1.5.0"))}`;
  assert.equal(testEnv.repository.read("main", manifestPath("coupons")), manifestOf("coupons", version));
});
