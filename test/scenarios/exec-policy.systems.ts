// Tests with the whole bot that commands in pods are closed until opened, and that every restriction holds for them.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { parse, stringify } from "yaml";
import { runCli } from "../cli/capture.ts";
import { startAgentTestEnv } from "../support/agents.ts";
import { approve, idOf, messageText, requestChange, requestIn, sendCommand, waitForCardText } from "../support/chat.ts";
import { declareIncident, until, waitForPost } from "../support/incidents.ts";
import { callTool, textOf } from "../support/mcp.ts";
import { accountUser } from "../support/runbooks.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben } from "../support/test-env.ts";

const byLead = { count: 1, from: "payments-leads" };
const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  { name: "settings", when: { verbs: ["policy apply", "schedule"] }, approvals: byLead },
  { name: "commands", when: { verbs: "exec", risks: "free-command" }, approvals: byLead },
  { name: "card-data", when: { actions: "change", labels: { pci: "true" } }, deny: "It holds card data." },
];
const sections = {
  policy: { rules },
  limits: { commandsPerMinute: 1000, votesPerMinute: 1000 },
  accounts: [{ name: "runbooks", title: "Runbooks", user: accountUser }],
  schedules: { account: "runbooks" },
  breakglass: {
    groups: "engineers",
    when: { verbs: ["*", "exec"] },
    notifyChannels: "#payments",
    review: { group: "payments-leads", count: 1 },
  },
};

const withKey = (podCommands: object | undefined) => (text: string) => {
  const config = parse(text);
  return stringify({ ...config, clusters: config.clusters.map((one: object) => ({ ...one, podCommands })) });
};

test("commands in pods are closed until opened, and then every restriction holds", async (t) => {
  const testEnv = await startAgentTestEnv(t, { config: (text) => stringify({ ...parse(text), ...sections }) });
  const { slack, cluster, configFile } = testEnv;
  const { objects, execs } = cluster;
  execs.play = () => ({ stdout: "fine\n" });
  const say = (text: string) => sendCommand(testEnv, ana, text);
  const ask = (word: string) => requestChange(testEnv, ana, `exec checkout -- report ${word}`);
  const closed = /Commands in pods are off.*countersign init --add exec/s;

  await t.test("a closed cluster offers nothing, and a key in the file opens nothing before its approval", async () => {
    assert.doesNotMatch(await say("help all"), /\bexec\b/);
    writeFileSync(configFile, withKey({})(readFileSync(configFile, "utf8")));
    const card = await requestChange(testEnv, ana, "policy apply because we need commands");
    assert.match(messageText(card), /podCommands/);
    assert.match(await say("exec checkout -- report closed"), closed);
    assert.match(await say("can-i exec checkout"), closed);
    await say(`cancel ${idOf(card)}`);
  });

  await testEnv.reconfigure(withKey({ free: true }));

  await t.test("an open one runs an approved command, as can-i says", async () => {
    assert.match(await say("help all"), /\bexec\b/);
    assert.match(await say("can-i exec checkout"), /Yes, after approval \(rule commands\)/);
    assert.match(await say("can-i exec checkout --name flush"), /^No: .*verbs: exec/m);
    const card = await ask("open");
    await approve(testEnv, ben, card);
    await waitForCardText(testEnv, card, /is done/);
  });

  await t.test("a denial by label holds on the workload and on the pod, whichever is typed", async () => {
    const pods = () => objects.list("Pod", "shop").filter(({ metadata }) => metadata.name.startsWith("search-"));
    const workload = () => objects.list("Deployment", "shop").filter(({ metadata }) => metadata.name === "search");
    for (const list of [pods, workload]) {
      const label = (pci: string) => {
        for (const one of list())
          objects.put({ ...one, metadata: { ...one.metadata, labels: { ...one.metadata.labels, pci } } });
      };
      label("true");
      for (const target of ["shop/search", `shop/pod/${pods()[0]?.metadata.name}`]) {
        assert.match(await say(`exec ${target} -- report denied`), /It holds card data/);
        assert.match(await say(`can-i exec ${target}`), /No: It holds card data/);
      }
      label("false");
    }
  });

  await t.test("agents, schedules, runbooks and break-glass get no free command", async () => {
    const agent = { url: testEnv.mcpUrl, token: testEnv.tokenFor(ana) };
    const proposal = { command: "exec shop/checkout -- report agent", reason: "it is slow" };
    assert.match(textOf(await callTool(agent, "propose_change", proposal)), /only with a name/);
    assert.match(await say('schedule "exec checkout -- report nightly" daily at 01:30'), /in a runbook or a schedule/i);
    const steps = [{ name: "run", command: "exec checkout -- report runbook" }];
    const runbooks = [{ name: "repair", title: "Repair", version: 1, account: "runbooks", namespace: "shop", steps }];
    const file = writeTemporaryFile(t, "c.yaml", stringify({ ...parse(readFileSync(configFile, "utf8")), runbooks }));
    const { code, out, err } = await runCli(["policy", "check", file]);
    assert.notEqual(code, 0);
    assert.match(out + err, /in a runbook or a schedule/i);
    const id = idOf(await ask("urgent"));
    assert.match(await say(`breakglass ${id} because checkout is down`), /can't run a free command/);
    await say(`cancel ${id}`);
  });

  await t.test("a private incident's command is not shown outside its channel", async () => {
    const { room } = await declareIncident(testEnv, "a key has leaked --private");
    await slack.as(ana).command(room, "/ops", "exec shop/checkout -- report heron");
    const id = requestIn((await waitForPost(testEnv, room, /r-\w+ waits/)).text);
    await testEnv.idle();
    for (const channel of ["#general", "#platform-approvals", "#countersign-audit"])
      assert.doesNotMatch(JSON.stringify(slack.messages(channel)), /heron/, channel);
    const answers = slack.ephemerals(ana).length;
    await slack.as(ana).command(room, "/ops", `cancel ${id}`);
    await until(testEnv, () => slack.ephemerals(ana).length > answers);
    await testEnv.idle();
  });

  await t.test("a pod that shares its service account with a bot is refused", async () => {
    const [checkout] = objects.list("Deployment", "shop").filter(({ metadata }) => metadata.name === "checkout");
    const put = (name: string) =>
      objects.put({
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata: { name: "ops", namespace: "shop", labels: { "app.kubernetes.io/name": name } },
        spec: { ...checkout?.spec, replicas: 0 },
      });
    put("countersign");
    const answer = await say("exec checkout -- report own");
    put("other");
    assert.match(answer, /shares the service account \S+ with a Countersign bot/);
  });

  await t.test("a halt holds an approved command, and closing the cluster ends it", async () => {
    const card = await ask("late");
    await say("halt because something is wrong");
    await testEnv.idle();
    await approve(testEnv, ben, card);
    await testEnv.idle();
    await testEnv.reconfigure(withKey(undefined));
    await say("unhalt because all is well");
    const shown = () => slack.messages(card.channel).filter(({ ts }) => ts === card.ts);
    await until(testEnv, () => shown().some((one) => /Commands in pods are off/.test(messageText(one))));
    await testEnv.reconfigure(withKey({ free: true }));
  });

  await t.test("a freeze of the namespace refuses it", async () => {
    await say("freeze production/shop for 1h because of the sale");
    await testEnv.idle();
    assert.match(await say("exec checkout -- report frozen"), /blocked by a freeze/);
  });

  assert.deepEqual(
    execs.runs.map(({ command }) => command.join(" ")),
    ["report open"],
  );
});
