// Tests the whole bot as a GitHub App: it gates deployments, starts workflows and reads CI results.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { test } from "node:test";
import { commitOf, type SampleRun } from "../../demo/fakes/github-actions/sample.ts";
import { app, appKey, startGithub } from "../integrations/github-actions/server.ts";
import {
  approve,
  idOf,
  messageText,
  oneApproval,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { errorsOf } from "../support/scenario-steps.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben, chloe, finn, slackViolationsOf, startTestEnv, writesOf } from "../support/test-env.ts";

const secret = "the-secret-of-the-webhook";
const rules = `  rules:
    - name: read-runs
      when: { actions: read, system: github-actions }
      allow: true
    - name: change-runs
      when: { actions: change, system: github-actions }
      approvals: { count: 1, from: [payments-leads, platform], expiresIn: 30m }
    - name: green-main
      when: { verbs: restart, ci: { workflow: acme/shop/ci.yml, branch: main, is: not-passed } }
      deny: Main is not green.
    - name: green-commit
      when: { verbs: workflow rerun, ci: { workflow: acme/shop/ci.yml, is: not-passed } }
      deny: The commit is not green.
`;

test("GitHub Actions from Slack", async (t) => {
  const github = await startGithub(t);
  const { repo, posts } = github;
  repo.readsPerRun = 1;
  const section = {
    url: github.url,
    caFile: writeTemporaryFile(t, "ca.pem", github.ca),
    allowPrivateNetwork: true,
    clusters: "production",
    repositories: ["acme/shop"],
    app,
    people: { ana, ben },
    // No poll comes unless the test moves the clock.
    protects: { environments: ["production"], webhookSecretEnv: "HOOK", pollEvery: "20m", adoptWithin: "30m" },
  };
  const testEnv = await startTestEnv(t, {
    config: (text) => `${oneApproval(text).replace("  rules:\n", rules)}github-actions: ${JSON.stringify([section])}\n`,
  });
  const { slack } = testEnv;
  const { botToken, appToken, apiUrl } = slack;
  const clock = new JumpClock();
  const named = (name: string) => ({ HOOK: secret, APP_KEY: appKey })[name];
  const bot = await testEnv.startBot({
    clock,
    pace: noRateLimit,
    secrets: { botToken, appToken, apiUrl, signingSecret: null, named },
  });

  async function deliver({ id }: Pick<SampleRun, "id">, { key = secret, more = "" } = {}): Promise<number> {
    const body = JSON.stringify({
      deployment_callback_url: `${github.url}/repos/acme/shop/actions/runs/${id}/deployment_protection_rule`,
      more,
    });
    const headers = {
      "x-github-event": "deployment_protection_rule",
      "x-hub-signature-256": `sha256=${createHmac("sha256", key).update(body).digest("hex")}`,
    };
    const response = await fetch(`http://127.0.0.1:${bot.port}/github`, { method: "POST", headers, body });
    await response.text();
    return response.status;
  }
  const cardFor = (run: number) =>
    testEnv.card(({ text }) => text.includes(`run ${run} `) && text.includes("waits to be approved"));
  const offerFor = (run: number) => testEnv.card(({ text }) => text.includes(`needs a requester: run ${run} `));
  const reviews = (run: number) =>
    posts(`/${run}/deployment_protection_rule`).map((body) => (body as { state: string }).state);
  const rejected = (run: number) =>
    slack.waitForMessage(({ text }) => text.includes(`run ${run} `) && text.includes("is rejected in GitHub"), 60_000);
  async function mayNotApprove(user: string, card: Awaited<ReturnType<typeof cardFor>>, why: string): Promise<void> {
    await testEnv.press(user, card, "open-approve");
    await slack.waitUntil(
      () => JSON.stringify([slack.modalsOf(user), slack.ephemerals(user)]).includes(why) || undefined,
      why,
      60_000,
    );
    for (const _ of slack.modalsOf(user)) await slack.as(user).closeModal();
  }

  await t.test(
    "Guarantee (delivery): The bot finds a GitHub deployment whose webhook it missed, and the deployment waits until another person approves it",
    async () => {
      const card = await cardFor(104);
      assert.match(messageText(card), /2 commits since the last deployment.*Retry the payment.*Round the tax/s);
      await mayNotApprove(ana, card, "you requested it");
      assert.deepEqual(reviews(104), []);
      await approve(testEnv, ben, card);
      assert.match(await waitForCardText(testEnv, card, /is done/), /Run 104 ended: success/);
      assert.deepEqual(reviews(104), ["approved"]);
    },
  );

  await t.test("runs and a failed step are shown", async () => {
    assert.match(await sendCommand(testEnv, ana, "workflows --failed"), /ci.*failure/);
    assert.match(await sendCommand(testEnv, ana, "workflow show 102"), /Run npm test.*expected 19.99/s);
  });

  await t.test("Guarantee (delivery): A workflow whose branch has moved needs new approvals", async () => {
    await slack.as(finn).command("#general", "/ops", "workflow run deploy.yml strategy=canary");
    await slack.waitForModal(finn);
    assert.ok((await slack.as(finn).submit({ "version=": "2.0 beta" })).ok);
    const card = await testEnv.card(({ text }) => /Run deploy.*waits to be approved/.test(text));
    repo.commits.push(commitOf("Pushed after the request"));
    await approve(testEnv, ben, card);
    const next = await testEnv.card(
      ({ text }) => text.includes(repo.head().slice(0, 7)) && text.includes("waits to be approved"),
    );
    assert.deepEqual(posts("/dispatches"), []);
    repo.readsPerRun = Number.POSITIVE_INFINITY;
    await approve(testEnv, ben, next);
    await testEnv.card((one) => messageText(one).includes("Run 105 is in progress"));
    const inputs = {
      version: "2.0 beta",
      target: "staging",
      strategy: "canary",
      replicas: "3",
      migrate: "false",
      countersign_request: `${idOf(card)}-0`,
    };
    assert.deepEqual(posts("/dispatches"), [{ ref: "refs/heads/main", inputs, return_run_details: true }]);
  });

  await t.test(
    "Guarantee (delivery): A person who started a workflow run through the bot can't approve its deployment, even if somebody else becomes the requester",
    async () => {
      await deliver(repo.deploy(repo.runs[0] ?? assert.fail()));
      await testEnv.press(chloe, await offerFor(105), "run-command");
      const card = await cardFor(105);
      await mayNotApprove(finn, card, "you triggered the run");
      await mayNotApprove(chloe, card, "you requested it");
      assert.deepEqual(reviews(105), []);
    },
  );

  await t.test("a run that the bot still follows can be cancelled", async () => {
    const card = await requestChange(testEnv, ana, "workflow cancel 105");
    await approve(testEnv, ben, card);
    assert.match(await waitForCardText(testEnv, card, /is done/), /Run 105 ended: cancelled/);
  });

  await t.test("Guarantee (delivery): A CI result is read again before execution", async () => {
    assert.match(await sendCommand(testEnv, ana, "can-i restart checkout"), /No: Main is not green/);
    const run = repo.start({ workflow: "ci.yml", state: "success" });
    assert.match(await sendCommand(testEnv, ana, "can-i restart checkout"), /Yes, after approval/);
    assert.match(await sendCommand(testEnv, ana, "workflow rerun 101"), /The commit is not green/);
    await requestChange(testEnv, ana, "workflow rerun 105");
    const card = await requestChange(testEnv, ana, "restart checkout");
    run.state = "failure";
    await approve(testEnv, ben, card);
    await testEnv.card((one) => one.ts === card.ts && messageText(one).includes("Main is not green"));
    assert.deepEqual(writesOf(testEnv.cluster), []);
  });

  const waiting = (actor: string) => repo.deploy(repo.start({ actor }));
  const [denied, expired, unadopted] = [waiting("ana"), waiting("ben"), waiting("stranger")];

  await t.test("Guarantee (delivery): The bot accepts only signed webhook deliveries from GitHub", async () => {
    assert.equal(await deliver(denied, { key: "another secret" }), 401);
    assert.deepEqual(
      await Promise.all([deliver(denied), deliver(denied), deliver(denied, { more: "ü" })]),
      [202, 202, 202],
    );
  });

  await t.test(
    "Guarantee (delivery): The bot rejects a GitHub deployment whose request is denied, expires or is never made, and it can't be requested again",
    async () => {
      await Promise.all([deliver(expired), deliver(unadopted)]);
      await offerFor(unadopted.id);
      const [card, other] = [await cardFor(denied.id), await cardFor(expired.id)];
      await testEnv.vote(ben, card, "deny", "not today");
      assert.match(
        await sendCommand(testEnv, chloe, `workflow deploy ${denied.id} production`),
        /already has the request/,
      );
      await testEnv.idle();
      clock.jump(31 * 60_000);
      await Promise.all([rejected(denied.id), rejected(unadopted.id), waitForCardText(testEnv, other, /expired/)]);
      await deliver(expired, { more: "the poll may have come before the expiry" });
      await rejected(expired.id);
      for (const { id } of [denied, expired, unadopted]) assert.deepEqual(reviews(id), ["rejected"]);
    },
  );

  await t.test("Guarantee (delivery): A repeated delivery of GitHub's webhook has no second effect", async () => {
    await testEnv.stopBot();
    const records = (await testEnv.records()).filter(({ details }) =>
      JSON.stringify(details).includes(`run ${denied.id} `),
    );
    for (const wanted of ["request.created", "deployment.rejected"])
      assert.equal(records.filter(({ code }) => code === wanted).length, 1);
  });
  assert.deepEqual([...errorsOf(testEnv), ...slackViolationsOf(slack)], []);
});
