// Tests the way from an empty folder to an approved rollback: the installed package, `init` in a terminal, and a real
// API server behind an exec plugin and a proxy.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { promisify } from "node:util";
import type { LocalSlack } from "../../demo/slack/local-slack.ts";
import type { Message } from "../../demo/slack/records.ts";
import { startLocalSlack } from "../../demo/slack/start.ts";
import { programsFor } from "../cluster/build.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { installedPackage } from "../support/installed.ts";
import { keys, startTerminal } from "../support/terminal.ts";
import { actionIdOf, ana, ben, chloe } from "../support/test-env.ts";
import { behindProxy, startTinyproxy } from "../support/tinyproxy.ts";

const { enter, down, tab } = keys;

/** The context `bot` has a user without any right. Only the proxy can reach the server's name. */
function writeKubeconfig(home: string, cluster: TestCluster): void {
  const apiVersion = "client.authentication.k8s.io/v1";
  const credential = JSON.stringify({
    apiVersion,
    kind: "ExecCredential",
    status: { token: cluster.tokenOf("stranger") },
  });
  writeFileSync(join(home, "get-token"), `#!/bin/sh\n/usr/bin/env >>${home}/plugin-env\necho '${credential}'\n`, {
    mode: 0o755,
  });
  const server = {
    server: behindProxy(cluster.server, "cluster.test"),
    "tls-server-name": "localhost",
    "certificate-authority-data": Buffer.from(cluster.caPem).toString("base64"),
  };
  const exec = { apiVersion, command: "get-token", args: ["--cluster", "production"], interactiveMode: "Never" };
  const config = {
    apiVersion: "v1",
    kind: "Config",
    "current-context": "admin",
    clusters: [{ name: "production", cluster: server }],
    users: [
      { name: "admin", user: { token: cluster.tokenOf("admin") } },
      { name: "bot", user: { exec } },
    ],
    contexts: ["admin", "bot"].map((name) => ({ name, context: { cluster: "production", user: name } })),
  };
  mkdirSync(join(home, ".kube"));
  writeFileSync(join(home, ".kube", "config"), JSON.stringify(config));
}

async function releaseTwice(cluster: TestCluster): Promise<() => Promise<string>> {
  await createNamespace(cluster, "shop");
  const kubectl = (...args: readonly string[]) => output(cluster.kubectl("admin", "-n", "shop", ...args));
  await kubectl("create", "deployment", "checkout", "--image=registry.test/checkout:v41");
  await kubectl("rollout", "status", "deployment/checkout", "--timeout=60s");
  await kubectl("set", "image", "deployment/checkout", "checkout=registry.test/checkout:v42-broken");
  await until({ what: "the second revision", withinMs: 30_000 }, async () =>
    (await kubectl("get", "rs", "-o", "name")).trim().includes("\n") ? true : undefined,
  );
  return () => kubectl("get", "deployment", "checkout", "-o", "jsonpath={.spec.template.spec.containers[0].image}");
}

async function approve(slack: LocalSlack, user: string, { channel, ts }: Message): Promise<void> {
  const [card] = slack.messages(channel).filter((one) => one.ts === ts) as [Message];
  await slack.as(user).click({ channel, ts }, actionIdOf(card, "open-approve"));
  await slack.waitForModal(user);
  assert.ok((await slack.as(user).submit({})).ok);
}

async function setUp(t: TestContext) {
  // One of its own: the RBAC that it applies has the names of the shared cluster's.
  const starting = startTestCluster({ name: "init", environment: { ...process.env, TEST_KUBECONFIG: "" } });
  t.after(async () => await (await starting).stop());
  const [cluster, { folder }, proxy] = await Promise.all([starting, installedPackage(), startTinyproxy(t)]);
  const slack = await startLocalSlack({ port: 0, limits: "off", host: "slack.test" });
  t.after(() => slack.stop());
  const home = temporaryDirectory(t);
  writeKubeconfig(home, cluster);
  const programs = await programsFor({ environment: process.env, say: () => undefined }, ["kubectl"]);
  const PATH = [
    join(folder, "node_modules", ".bin"),
    dirname(process.execPath),
    dirname(programs.get("kubectl") ?? ""),
    home,
    "/usr/bin",
    "/bin",
  ];
  const env = { ...proxy.env, HOME: home, PATH: PATH.join(delimiter), SLACK_API_URL: slack.apiUrl };
  return {
    cluster,
    proxy,
    slack,
    home,
    imageOfCheckout: await releaseTwice(cluster),
    shell: { cwd: temporaryDirectory(t), env },
  };
}

test("from an empty folder, by init in a terminal, to a rollback that two people approved", async (t) => {
  const { proxy, slack, home, imageOfCheckout, shell } = await setUp(t);

  const interrupted = startTerminal(t, "countersign init", shell);
  await interrupted.answer("Where will the bot run?", keys.interrupt);
  assert.equal(await interrupted.exitCode, 1);
  assert.deepEqual(readdirSync(shell.cwd), []);

  const init = startTerminal(t, "countersign init", shell);
  await init.answer("Where will the bot run?", down, enter);
  await init.waitFor("https://api.slack.com/apps?new_app=1&manifest_json=");
  await init.answer("Bot User OAuth Token", "xoxb-mistyped", enter);
  await init.waitFor("SLACK_BOT_TOKEN does not work");
  await init.answer("Bot User OAuth Token", slack.botToken, enter);
  await init.answer("App-level token", slack.appToken, enter);
  await init.answer("Where do people approve requests?", enter);
  await init.answer("Where does the bot post its audit log?", enter);
  await init.answer("Which policy do you start with?", down, enter);
  await init.answer("Who may look at the clusters", down, enter);
  await init.answer("Who approves?", enter);
  await init.waitFor("Pick at least 3 approvers");
  await init.answer("Who approves?", down, down, down, enter);
  await init.answer("Ana Ortiz", down, tab, down, tab, "Finn", tab, enter);
  await init.answer("Where do the daily backups go?", enter);
  await init.answer("Which cluster should the bot work on?", down, enter);
  await init.answer("What do people call this cluster", "production", enter);
  await init.answer("Is it production?", enter);
  await init.answer("What should the bot work with?", enter);
  await init.waitFor("The bot gets these rights");
  await init.answer("What else may people ask for?", enter);
  await init.answer("Add another cluster?", "y");
  await init.answer("None of these", enter);
  await init.answer("Add another cluster?", enter);
  await init.answer("Who may get access", "ana=alice", enter);
  await init.waitFor("Is it applied?");
  const apply = /^ *(kubectl .* apply -f \S+)$/m.exec(init.screen())?.[1] ?? "false";
  await promisify(execFile)("/bin/sh", ["-c", apply], shell);
  await init.answer("", enter);
  assert.equal(await init.exitCode, 0, init.screen());
  assert.match(
    init.screen(),
    / 0 failed\n\nNext:\n1\. Start the bot:\n +countersign start\n2\. .*save its keys.*\n +countersign backup --keys countersign-keys\.json\n3\. .*reaper.*\n4\. In Slack, type: \/ops status\n/,
  );
  // Only the chart pins the store, and the test has one disk.
  assert.deepEqual(init.screen().match(/^(warn|skip) .*?:/gm), [
    "warn  choice of the store:",
    "warn  disk of the backups:",
  ]);
  assert.match(readFileSync(join(shell.cwd, "rbac-production.yaml"), "utf8"), /can allow: apply, .*delete, grant/);
  assert.ok(!init.screen().includes(slack.botToken));

  const bot = startTerminal(t, "countersign start", shell);
  await bot.waitFor("countersign is listening");
  await slack.waitForConnections(1, 60_000);
  const posted = (wanted: (message: Message) => boolean): Promise<Message> =>
    slack.waitForMessage(wanted, 60_000).catch((cause: unknown) => {
      const seen = [...slack.messages("#approvals"), ...slack.ephemerals(ana)].map(({ text }) => text);
      throw new Error(`${wanted} fits none of:\n${seen.join("\n")}\n${bot.screen()}`, { cause });
    });
  await posted(({ text }) => text.includes("Three things to try"));
  // Right after the start, the answer is that the cluster is still loading.
  await until({ what: "a status that names checkout", withinMs: 60_000, everyMs: 2_000 }, async () => {
    await slack.as(ana).command("#approvals", "/ops", "status");
    return JSON.stringify(slack.ephemerals(ana)).includes("checkout") ? true : undefined;
  });
  await slack.as(ana).command("#approvals", "/ops", "rollback checkout because v42 is broken");
  const approvals = slack.channel("#approvals")?.id;
  const card = await posted(({ channel, text }) => channel === approvals && /Roll back checkout.*waits/.test(text));
  await approve(slack, ben, card);
  await posted(({ ts, blocks }) => ts === card.ts && JSON.stringify(blocks).includes("approved"));
  assert.equal(await imageOfCheckout(), "registry.test/checkout:v42-broken", "one approval is not enough");
  await approve(slack, chloe, card);
  await posted(({ ts, text }) => ts === card.ts && text.includes("is done and verified"));
  assert.equal(await imageOfCheckout(), "registry.test/checkout:v41");
  await bot.answer("", keys.interrupt);
  await bot.exitCode;

  assert.doesNotMatch(bot.screen(), /"level":[56]0/);
  const hosts = new Set(proxy.seen().map((one) => one.split(":")[0]));
  assert.deepEqual([...hosts].toSorted(), ["cluster.test", "slack.test"]);
  assert.doesNotMatch(readFileSync(join(home, "plugin-env"), "utf8"), /SLACK_/);
});
