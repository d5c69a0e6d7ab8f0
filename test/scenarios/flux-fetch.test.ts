// Tests the fetch before a Flux sync with rights, rules, runbooks and a restart. The test writes the controllers' status.
import assert from "node:assert/strict";
import { test } from "node:test";
import { definitions } from "../../demo/gitops/seed.ts";
import { fluxNamespaces, fluxObject, fluxSurroundings, requestedAt } from "../contracts/flux.ts";
import {
  approve,
  messageText,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { waitForMatch } from "../support/gitops-story.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { printedRights, startLinkedTestEnv } from "../support/linked.ts";
import { accountUser, grantAccountRights, jumpWhenIdle, noRateLimit, withRunbooks } from "../support/runbooks.ts";
import { ana, ben } from "../support/test-env.ts";

const copy = (value: unknown) => JSON.parse(JSON.stringify(value));
const rules = [
  { name: "ledger", when: { verbs: "sync", namespaces: "billing" }, deny: "Only finance deploys there." },
  { name: "store", when: { verbs: "sync", namespaces: "store" }, approvals: { count: 3, from: "platform" } },
];

test("the fetch of a Flux source on one bot", async (t) => {
  const runbooks = {
    deploy: { namespace: "teams", steps: [{ name: "sync", command: "sync teams/wiki", permit: ["runs-code"] }] },
  };
  const testEnv = await startLinkedTestEnv(t, { config: withRunbooks(runbooks, rules) });
  const { objects } = testEnv.cluster;
  const app = (name: string, source: string, targetNamespace: string) =>
    fluxObject("Kustomization", `teams/${name}`, {
      targetNamespace,
      sourceRef: { kind: "GitRepository", namespace: "flux-system", name: source },
    });
  const url = "https://deployer:s3cr3t-Pa55w0rd@git.acme.example/fleet.git";
  for (const object of [
    ...definitions,
    ...fluxSurroundings,
    ...["own", "finance", "shared"].map((name) => fluxObject("GitRepository", `flux-system/${name}`, { url })),
    app("blog", "own", "teams"),
    ...[app("reports", "finance", "teams"), app("ledger", "finance", "billing")],
    ...[app("wiki", "shared", "teams"), app("cart", "shared", "store")],
  ])
    objects.put(copy(object));
  const grant = async (namespaces: readonly string[]) => {
    const flags = ["--config", testEnv.configFile, "--bot-user", "countersign", "--namespaces", namespaces.join()];
    for (const object of await printedRights(flags)) objects.put(copy(object));
  };
  await grant(["teams"]);
  const clock = new JumpClock();
  await testEnv.startBot({ pace: noRateLimit, clock });
  const source = { kind: "GitRepository", namespace: "flux-system", name: "own" };
  const blog = { kind: "Kustomization", namespace: "teams", name: "blog" };
  const tokenOf = (where: typeof blog) => requestedAt(copy(objects.get(where)));
  const handle = (where: typeof blog) =>
    objects.editStatus(where, {
      observedGeneration: 1,
      lastHandledReconcileAt: tokenOf(where),
      conditions: [{ type: "Ready", status: "True" }],
    });
  const changed = (where: typeof blog, from: string) =>
    waitForMatch(`${where.name} is asked`, () => String(tokenOf(where) !== from), /true/);
  const startSync = async () => {
    const before = { source: tokenOf(source), blog: tokenOf(blog) };
    const card = await requestChange(testEnv, ana, "sync teams/blog");
    await approve(testEnv, ben, card);
    await changed(source, before.source);
    return { card, before };
  };

  await t.test("without the right to patch the source, the card says so and the app still syncs", async () => {
    const card = await requestChange(testEnv, ana, "sync teams/blog");
    assert.match(messageText(card), /The source is not fetched.*may not (get|patch) gitrepositories/s);
    await grant(fluxNamespaces);
    await approve(testEnv, ben, card);
    await changed(blog, "");
    handle(blog);
    await waitForCardText(testEnv, card, /done and verified/);
    assert.equal(tokenOf(source), "");
  });

  await t.test(
    "Guarantee (delivery): The rules for every app of a Flux source apply to a sync that fetches it",
    async () => {
      const dryRun = (command: string) => sendCommand(testEnv, ana, `sync teams/${command} --dry-run`);
      assert.match(await dryRun("reports"), /The source is not fetched.*Only finance deploys there/s);
      assert.match(await dryRun("wiki"), /3 approvals/);
      assert.doesNotMatch(await dryRun("wiki --no-fetch"), /3 approvals|s3cr3t/);
      assert.doesNotMatch(await dryRun("blog"), /s3cr3t/);
    },
  );

  await t.test("a runbook's step leaves out a fetch that needs more approvals", async () => {
    grantAccountRights(testEnv);
    const binding = copy(objects.get({ kind: "RoleBinding", namespace: "teams", name: "countersign:approved:sync" }));
    const subjects = [{ apiGroup: binding.roleRef.apiGroup, kind: "User", name: accountUser }];
    objects.put({ ...binding, kind: "ClusterRoleBinding", metadata: { name: "runbooks-sync" }, subjects });
    await grant(fluxNamespaces);
    assert.match(await sendCommand(testEnv, ana, "run runbook deploy --dry-run"), /not fetched.*needs more approvals/s);
  });

  await t.test("a bot that restarts during the fetch waits on, and writes each object once", async () => {
    testEnv.cluster.forgetRequests();
    const { card, before } = await startSync();
    await testEnv.stopBot();
    await testEnv.startBot({ pace: noRateLimit, clock });
    const reads = () => testEnv.cluster.requests().filter(({ path }) => path.endsWith("/own")).length;
    const seen = reads();
    await waitForMatch("the next bot waits", () => String(reads() > seen + 1), /true/);
    assert.equal(tokenOf(blog), before.blog);
    const version = () => copy(objects.get(source)).metadata.resourceVersion;
    handle(source);
    const fetched = version();
    await changed(blog, before.blog);
    handle(blog);
    await waitForCardText(testEnv, card, /done and verified/);
    assert.equal(version(), fetched);
  });

  await t.test("a fetch that nobody handles ends the request", async () => {
    const { card, before } = await startSync();
    const shown = () => testEnv.slack.messages(card.channel).filter(({ ts }) => ts === card.ts);
    await waitForMatch("the bot waits", () => shown().map(messageText).join(), /waiting for .*gitrepository\/own/i);
    await jumpWhenIdle(testEnv, clock, () => 125_000);
    assert.match(await waitForCardText(testEnv, card, /failed/), /1 of 2 changes were written.*has not fetched/s);
    assert.equal(tokenOf(blog), before.blog);
  });

  await t.test("a freeze that begins during the fetch stops the sync", async () => {
    const { card, before } = await startSync();
    await requestAndComplete(testEnv, ana, "freeze production/teams for 1h because of the audit");
    handle(source);
    assert.match(await waitForCardText(testEnv, card, /failed/), /Stopped: .*frozen/);
    assert.equal(tokenOf(blog), before.blog);
  });
});
