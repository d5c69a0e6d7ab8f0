// The whole-bot scenario with an operator-kit operator, shared by the in-memory broker and real NATS servers.
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import type { Message } from "../../../demo/slack/records.ts";
import type { Broker } from "../../../src/core/ports/broker.ts";
import { serveOn } from "../../../src/operator-kit/serve.ts";
import { soon } from "../../contracts/broker.ts";
import {
  approve,
  cardOf,
  messageText,
  oneApproval,
  requestAndComplete,
  requestChange,
  requestIn,
  sendCommand,
  waitForCardText,
} from "../../support/chat.ts";
import { JumpClock } from "../../support/jump-clock.ts";
import { noRateLimit } from "../../support/runbooks.ts";
import { ana, ben, slackViolationsOf, startTestEnv, writesOf } from "../../support/test-env.ts";
import { operatorYaml, platform, resourceYaml } from "./platform.ts";

const rules = `  rules:
    - name: read-operators
      when: { actions: read, system: operators }
      allow: true
    - name: change-operators
      when: { actions: change, system: operators }
      approvals: { count: 1, from: [payments-leads, platform] }
    - name: no-finance
      when: { system: operators, verbs: [resource get, resource apply], args: { workspace: finance } }
      deny: Finance is closed.
`;

export interface Stage {
  /** Of the configuration's section, beside `allowPrivateNetwork`. */
  readonly server: Readonly<Record<string, string>>;
  /** The operator's. */
  readonly broker: Broker;
  /** With the bot's permissions. Absent: all is in memory, on one broker. */
  readonly ofBot?: Broker;
}

const done = /is done and verified/;

export async function operatorStory(t: TestContext, { server, broker, ofBot }: Stage) {
  const section = JSON.stringify([{ ...server, allowPrivateNetwork: true, clusters: "production" }]);
  const config = (text: string) =>
    `${oneApproval(text)
      .replace("  rules:\n", rules)
      .replace(/commandsPerMinute: \d+/, "commandsPerMinute: 600")}operators: ${section}\n`;
  const testEnv = await startTestEnv(t, { config });
  const { slack } = testEnv;
  const { botToken, appToken, apiUrl } = slack;
  const clock = new JumpClock();
  const secrets = {
    botToken,
    appToken,
    apiUrl,
    signingSecret: null,
    named: (name: string) => ({ NATS_PASSWORD: "password-of-the-bot" })[name],
  };
  await testEnv.startBot({
    clock,
    pace: noRateLimit,
    secrets,
    ...(ofBot === undefined && { openBroker: () => broker }),
  });
  const { runs, operator } = platform();
  const serve = async () => {
    const served = await serveOn({
      name: "exports",
      operators: [operator],
      broker,
      clock,
      log: { warn: () => undefined },
    });
    t.after(() => served.stop());
    await soon("the operator listens", () =>
      (ofBot ?? broker).request("countersign.operator.exports.export.query", ""),
    );
    return served;
  };
  let served = await serve();

  /** The answer to a form: a further message, or the refusal in the form itself. */
  async function submit(text: string, values: Readonly<Record<string, string>>): Promise<string> {
    for (const _ of slack.modalsOf(ana)) await slack.as(ana).closeModal();
    const before = slack.ephemerals(ana).length;
    await slack.as(ana).command("#general", "/ops", text);
    const field = `"block_id":"${Object.keys(values)[0]}"`;
    const shown = () => JSON.stringify(slack.openModalOf(ana)?.view ?? {});
    await slack.waitUntil(() => shown().includes(field) || undefined, `the form of ${text}`, 60_000);
    const outcome = await slack.as(ana).submit(values);
    if (!outcome.ok) return JSON.stringify(outcome);
    const answer = () => {
      const said = slack.ephemerals(ana)[before];
      if (said !== undefined) return messageText(said);
      return /r-[0-9a-z]{7}|no_entry|⛔/.test(shown()) ? shown() : undefined;
    };
    return slack.waitUntil(answer, `an answer to ${text}: ${shown()}`, 60_000);
  }
  const applied = async (manifest: string, text = "apply") =>
    cardOf(testEnv, requestIn(await submit(text, { manifest })));
  const approved = (card: Message, end = done) =>
    approve(testEnv, ben, card).then(() => waitForCardText(testEnv, card, end));
  const said = (text: string) => sendCommand(testEnv, ana, text);
  const quick = { table: "shop.orders", seconds: 0 };

  await t.test("apply registers an operator, and get operator lists it", async () => {
    assert.match(await said("get operator"), /No operator is registered/);
    await approved(await applied(operatorYaml("exports")));
    assert.match(await said("get operator"), /exports\s+v1alpha\s+export\s+active\s+0/);
    assert.match(await said("get operator/exports"), /table \(required\):\s+What to export/);
    assert.match(await said("kubectl get operators"), /production (has no|does not)|no kind/i);
  });

  await t.test(
    "Guarantee (operators): An operator is not deleted if it gained a dependent resource between the request and its execution",
    async () => {
      const deleting = await requestChange(testEnv, ana, "operator delete exports");
      const card = await applied(resourceYaml("orders", { ...quick, failWith: null }));
      assert.deepEqual(runs, [], "nothing runs before its approval");
      assert.match(await approved(card), /public\/orders ended: succeeded\. \(rows: 42\)/);
      assert.match(
        await approved(deleting, /failed|not run|no longer|changed/),
        /1 dependent resource \(public\/orders\)/,
      );
      assert.match(
        await said("get resource -w public"),
        /NAME\s+RUNTIME\s+STATUS\s+VERSION\s+TYPE\s+WORKSPACE\s+OWNER\s+orders\s+succeeded\s+active\s+v1beta\s+exports\/export\s+public\s+ana/,
      );
      assert.match(await said("get resource orders"), /rows: 42.*shop\.orders/s);
    },
  );

  await t.test(
    "Guarantee (operators): A rule on a resource command applies however the command is spelled",
    async () => {
      for (const text of [
        "get resource -w finance",
        "GET resources --workspace=finance",
        "resource get -w finance",
        "resource create exports x table=a.b -w finance",
      ])
        assert.match(await said(text), /Finance is closed/, text);
      assert.match(
        await submit("apply", { manifest: `${resourceYaml("x", quick)}workspace: finance\n` }),
        /Finance is closed/,
      );
      assert.match(await submit("apply -w finance", { manifest: resourceYaml("x", quick) }), /Finance is closed/);
    },
  );

  await t.test("a form is made from the schema; a failed run fails its request, and is edited and re-run", async () => {
    const values = {
      "table=": "shop.refunds",
      name: "refunds",
      "format=": "csv",
      "seconds=": "0",
      "failWith=": 'no "disk" format=x',
    };
    const card = await cardOf(testEnv, requestIn(await submit("resource create exports", values)));
    assert.match(await approved(card, /failed/), /ended: failed\. no "disk" format=x/);
    await requestAndComplete(testEnv, ana, "resource edit refunds failWith=");
    await requestAndComplete(testEnv, ana, "resource rerun refunds");
    assert.deepEqual(
      runs.slice(2).map(({ spec }) => spec),
      Array(2).fill({ table: "shop.refunds", format: "csv", seconds: 0 }),
    );
  });

  await t.test("a run is stopped while its request still follows it, and delete stops a run first", async () => {
    const card = await requestChange(testEnv, ana, "resource create exports long table=shop.items");
    await approve(testEnv, ben, card);
    await soon("it runs", async () => runs.length === 5);
    assert.match(await said("resource rerun long"), /still (running|pending).*resource stop long -w public/s);
    await requestAndComplete(testEnv, ana, "resource stop long");
    assert.match(await waitForCardText(testEnv, card, /failed/), /ended: stopped/);
    const again = await requestChange(testEnv, ana, "resource rerun long");
    await approve(testEnv, ben, again);
    await soon("it runs again", async () => runs.length === 6);
    await requestAndComplete(testEnv, ana, "resource delete long");
    assert.equal(runs[5]?.runtime, "stopped");
    assert.match(await waitForCardText(testEnv, again, /failed/), /ended: stopped/);
    assert.doesNotMatch(await said("get resource"), /long/);
  });

  await t.test(
    "Guarantee (operators): An operator is not deleted if the bot can't ask it for its dependent resources",
    async () => {
      await served.stop();
      assert.match(
        await said("get resource"),
        /The operator exports can't be asked.*orders\s+unknown\s+unknown\s+–\s+exports\/export\s+public/s,
      );
      served = await serve();
      for (const name of ["orders", "refunds"]) await requestAndComplete(testEnv, ana, `resource delete ${name}`);
      await served.stop();
      assert.match(await said("operator delete exports"), /It may have dependents, so it can't be deleted/);
      served = await serve();
      await requestAndComplete(testEnv, ana, "operator delete exports");
      assert.deepEqual([runs.length, slackViolationsOf(slack), writesOf(testEnv.cluster)], [6, [], []]);
    },
  );

  return { testEnv, runs, applied, approved };
}
