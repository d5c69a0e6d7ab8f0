// Tests that a rollback keeps its break-glass where a commit would run a Job or wait for a review. Each policy takes a bot.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { parse } from "yaml";
import { imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { oneApproval, sendCommand } from "../support/chat.ts";
import { startGitTestEnv } from "../support/git.ts";
import { ana } from "../support/test-env.ts";

const withHook = (tag: string): string => `apiVersion: v1
kind: List
items:
  - ${JSON.stringify(parse(manifestOf("coupons", tag))).replace(`"${imageOf("coupons", tag)}"`, "&image $&")}
  - apiVersion: batch/v1
    kind: Job
    metadata: { name: migrate, annotations: { argocd.argoproj.io/hook: PostSync } }
    spec: { template: { spec: { restartPolicy: Never, containers: [{ name: job, image: *image }] } } }
`;
const withoutHook = (tag: string): string => manifestOf("coupons", tag);

async function planRollback(t: TestContext, manifests: typeof withHook, breakGlass: object, needsReview = false) {
  const section = {
    groups: "engineers",
    notifyChannels: "#payments",
    review: { group: "security", count: 1 },
    ...breakGlass,
  };
  const config = (text: string) => `${oneApproval(text)}breakglass: ${JSON.stringify(section)}\n`;
  const env = await startGitTestEnv(t, { files: { [manifestPath("coupons")]: manifests("v1") }, config });
  env.repository.push("main", { [manifestPath("coupons")]: manifests("v2") }, { message: "Release" });
  await env.settled();
  env.repository.protections.set("main", { needsReview });
  await env.startBot();
  return sendCommand(env, ana, "rollback marketing/coupons --dry-run");
}

test("a Job that break-glass does not cover takes a rollback the way without Git", async (t) => {
  const answer = await planRollback(t, withHook, { when: { verbs: "rollback", kinds: "deployment.apps" } });
  assert.match(answer, /by sync.*No commit: The commit also runs Job migrate/s);
});

test("so it does where the pull request would also wait for a review", async (t) => {
  const answer = await planRollback(t, withHook, { when: { verbs: "rollback" } }, true);
  assert.match(answer, /by sync.*No commit: The commit also runs Job migrate/s);
});

test("a rollback is not turned into one with --now if break-glass does not cover the suspension", async (t) => {
  const answer = await planRollback(t, withoutHook, { when: { verbs: "rollback", namespaces: "marketing" } }, true);
  assert.match(answer, /by sync.*No commit: it may have to wait for somebody/s);
});
