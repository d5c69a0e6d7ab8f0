// Tests that each verb which `init` allows works on the demo's cluster, with only the RBAC that `init` wrote.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parse, parseAllDocuments, stringify } from "yaml";
import { helmSample } from "../../demo/cluster/seed/helm.ts";
import { seedRollouts } from "../../demo/cluster/seed/rollouts.ts";
import { seedApps } from "../../demo/gitops/start.ts";
import { runCli } from "../cli/capture.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { sendCommand, sendCommandUntilSettled } from "../support/chat.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { startSampleControllers } from "../support/sample-controllers.ts";
import { ana, eve, startTestEnv } from "../support/test-env.ts";

test("the starting policy with all tools", async (t) => {
  const env = await startTestEnv(t);
  const { slack, cluster, directory } = env;
  seedRollouts(cluster.objects);
  const controllers = await startSampleControllers(cluster, seedApps(cluster, directory), () => undefined);
  t.after(() => controllers.stop());
  for (const object of helmSample()) cluster.objects.put(object);
  const folder = temporaryDirectory(t);
  const flags = `--runs-on machine --policy one-approval --name production --jobs none --with argo-cd,rollouts,helm --engineers ana --approvers ben,chloe
    --approvals-channel platform-approvals --kubeconfig ${join(directory, "kubeconfig")} --config ${join(folder, "countersign.yaml")}`;
  const variables = { SLACK_BOT_TOKEN: slack.botToken, SLACK_APP_TOKEN: slack.appToken, SLACK_API_URL: slack.apiUrl };
  const { code, out, err } = await runCli(["init", "--no-input", ...flags.split(/\s+/)], variables);
  assert.equal(code, 0, out + err);
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  // They replace the demo's own role and binding, which have the same name.
  for (const object of parseAllDocuments(read("rbac-production.yaml"))) cluster.objects.put(object.toJS());
  const { http, operations, dataDirectory } = parse(readFileSync(env.configFile, "utf8"));
  writeFileSync(env.configFile, stringify({ ...parse(read("countersign.yaml")), http, operations, dataDirectory }));
  await env.startBot({ pace: noRateLimit });
  await env.idle();
  assert.match(await sendCommand(env, ana, "status"), /checkout/);

  for (const command of [
    "restart cart",
    "rollback checkout",
    "scale checkout 5",
    "set image checkout checkout=registry.example.com/checkout:1.8.3",
    "pause checkout",
    "run cronjob/nightly-load",
    "sync website",
    "suspend website for 1h",
    "promote recommender",
    "abort recommender",
    "undo recommender",
  ])
    await t.test(`${command} waits for its approval`, async () => {
      assert.match(
        await sendCommandUntilSettled(env, ana, `${command} because of a test`, /already syncing/),
        /r-[0-9a-z]{7}/,
      );
    });

  for (const command of ["diagnose checkout", "logs checkout", "changes", "apps", "rollouts", "helm list -n web"])
    await t.test(`${command} is answered`, async () => {
      assert.doesNotMatch(await sendCommand(env, ana, command), /no permission|may not|No rule|forbid/i);
    });

  await t.test("what is not set up names the command that adds it", async () => {
    for (const [command, answer] of [
      ["delete shop/deployment/checkout because x", /countersign init --add jobs --jobs delete/],
      ["grant me view on shop for 1h because x", /countersign init --add access/],
      ["exec checkout -- ls", /countersign init --add exec/],
      ["sql shop -- select 1", /No database is configured.*countersign init --add database/s],
    ] as const)
      assert.match(await sendCommand(env, ana, command), answer);
  });

  await t.test("manifests, deletions and other people are refused", async () => {
    assert.match(await sendCommand(env, ana, "can-i apply shop/checkout"), /Manifests come from Git/);
    assert.doesNotMatch(await sendCommand(env, ana, "delete shop/deployment/checkout because x"), /r-[0-9a-z]{7}/);
    assert.doesNotMatch(await sendCommand(env, eve, "status"), /checkout/);
  });
});
