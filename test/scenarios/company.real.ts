// Tests examples/company.yaml on a real API server with only the printed RBAC, from access request to expiry.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import type { GroupName } from "../../src/core/ids.ts";
import { asGroupName, asHumanId } from "../../src/core/ids.ts";
import { toPersonRef } from "../../src/core/person.ts";
import type { People } from "../../src/core/ports/people.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { runCli } from "../cli/capture.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { approve, idOf, requestChange, saysOf, sendCommand, waitForCardText } from "../support/chat.ts";
import { linkOf, printedRights } from "../support/linked.ts";
import { scriptedProvider } from "../support/scripted-provider.ts";
import { ana, type BotEnv, ben, dev, eve, finn, startBotEnv } from "../support/test-env.ts";

const namespace = "shop-company";
/** Dev has no right in the cluster; Eve comes from outside. */
const teams: Readonly<Record<string, readonly string[]>> = {
  [ana]: ["staff", "shop"],
  [ben]: ["staff", "shop"],
  [dev]: ["staff"],
  [eve]: ["contractors"],
  [finn]: ["staff", "platform"],
};

let cluster: TestCluster;
const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));

before(async () => {
  cluster = await startTestCluster();
  await createNamespace(cluster, namespace);
  await output(cluster.kubectlWithInput("admin", readFileSync("deploy/reaper.yaml", "utf8"), "apply", "-f", "-"));
});
after(async () => {
  rmSync(directory, { recursive: true, force: true });
  await cluster?.stop();
});

async function kubeconfigOf(from: string, account: string): Promise<string> {
  const token = (await admin("-n", from, "create", "token", account)).trim();
  const file = join(directory, `${account}.kubeconfig`);
  writeFileSync(file, kubeconfigText(cluster, [{ context: account, user: account, token }], account), { mode: 0o600 });
  return file;
}

/** Everybody has signed in, in the provider's groups of their team. */
function company(directory: People): People {
  const person: People["person"] = async (userId) => {
    const found = await directory.person(userId);
    const groups = (teams[userId] ?? []).map(asGroupName);
    if (isRefusal(found)) return found;
    const link = linkOf(`${found.name}@acme.example`, teams[userId]);
    const { unknownGroups: _, ...known } = found;
    const subject = { issuer: link.issuer, subject: link.subject };
    return { ...known, human: asHumanId(`oidc:${found.name}`), subject, link, groups, assurance: "linked" };
  };
  const members = async (group: GroupName) => {
    const those = Object.keys(teams).filter((userId) => teams[userId]?.includes(group));
    const people = await Promise.all(those.map(person));
    return people.flatMap((one) => (isRefusal(one) ? [] : [toPersonRef(one)]));
  };
  return { ...directory, person, members };
}

/** What its owner fills in: addresses, channels, and people of this Slack. */
function filledIn(directory: string, kubeconfig: string): string {
  return `${readFileSync("examples/company.yaml", "utf8")
    .replace(/kubeconfig: .*$/gm, `kubeconfig: ${kubeconfig}`)
    .replace("#approvals", "#platform-approvals")
    .replace("#incidents", "#payments")
    .replace("/mnt/countersign-checkpoints", join(directory, "checkpoints"))
    .replace(/members: \[U024.*?\]/, `members: [${finn}]`)}
dataDirectory: ${join(directory, "data")}
http: { port: 0 }
operations: { port: 0 }
`;
}

async function may(user: string, ...what: readonly string[]): Promise<boolean> {
  const asked = await cluster.kubectl("admin", "-n", namespace, "auth", "can-i", ...what, "--as", user);
  return asked.stdout.trim() === "yes";
}

const devThere = "oidc:dev@acme.example";
const devReads = () => may(devThere, "get", "pods", "--subresource=log");

async function arrive(
  t: Parameters<typeof startBotEnv>[0],
): Promise<{ readonly place: BotEnv; start(): Promise<unknown> }> {
  await admin("-n", namespace, "create", "serviceaccount", "bot");
  const kubeconfig = await kubeconfigOf(namespace, "bot");
  const home = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const place = await startBotEnv(t, {
    directory: home,
    kubeconfig,
    context: "bot",
    config: () => filledIn(home, kubeconfig),
  });
  const rights = await printedRights([
    ...["--config", place.configFile, "--cluster", "production"],
    ...["--namespaces", namespace, "--bot", `${namespace}/bot`],
  ]);
  // The test bed has a bot of this name already; ours stands beside it.
  const text = JSON.stringify({ apiVersion: "v1", kind: "List", items: rights }).replaceAll(
    /"name":"countersign(:(?:acts|ends|catalogue)(?::accounts)?)?"/g,
    `"name":"${namespace}$1"`,
  );
  await output(cluster.kubectlWithInput("admin", text, "apply", "-f", "-"));
  const openProviders = async () => ({
    slack: scriptedProvider("https://slack.com", "Slack"),
    company: scriptedProvider("https://id.example.com", "Example Corp"),
  });
  return { place, start: () => place.startBot({ wrapDirectory: company, openProviders }) };
}

test("the company of the cookbook: a right that one lacks, more of it, less of it, back, and over by itself, the bot there or not", async (t) => {
  const { place, start } = await arrive(t);
  await start();
  const on = `production:${namespace}/`;
  const grant = (length: string) => `grant me read-logs on ${on} for ${length} because of an alarm`;

  await t.test("who has no right there asks for one, and a colleague countersigns", async () => {
    assert.equal(await devReads(), false);
    const card = await requestChange(place, dev, grant("10m"));
    await approve(place, ben, card);
    await waitForCardText(place, card, /is done and verified/);
    assert.equal(await devReads(), true);
    const more = await requestChange(place, dev, `extend ${idOf(card)} for 10m because it is not found yet`);
    await approve(place, finn, more);
    await waitForCardText(place, more, /is done and verified/);
    assert.match(await sendCommand(place, dev, "grants"), /read-logs/);
    assert.match(await sendCommand(place, dev, `revoke ${idOf(card)}`), /is revoked:/);
    assert.equal(await devReads(), false);
  });

  await t.test("nothing is given to a contractor by somebody else's request", async () => {
    assert.match(
      await sendCommand(place, ana, `grant <@${eve}> read-logs on ${on} for 10m because they ask`),
      /Contractors change nothing in production/,
    );
  });

  await t.test("an approver makes it shorter, and it ends by itself", async () => {
    const card = await requestChange(place, dev, grant("10m"));
    await sendCommand(place, ben, `shorten ${idOf(card)} to 1m`);
    const shorter = await place.card(
      (message) => message.ts !== card.ts && saysOf(idOf(card), "waits to be approved")(message),
    );
    await approve(place, ben, shorter);
    await waitForCardText(place, shorter, /is done and verified/);
    assert.equal(await devReads(), true);
    await until({ what: "its end", withinMs: 90_000 }, async () => ((await devReads()) ? undefined : true));
  });

  await t.test("it ends with the bot stopped, by the reaper", async () => {
    const card = await requestChange(place, dev, grant("1m"));
    await approve(place, ana, card);
    await waitForCardText(place, card, /is done and verified/);
    await place.stopBot();
    const kubeconfig = await kubeconfigOf("countersign", "countersign-reaper");
    await until({ what: "its end", withinMs: 120_000 }, async () => {
      const swept = await runCli(["reaper", "--kubeconfig", kubeconfig, "--once"], { COUNTERSIGN_LOG_LEVEL: "error" });
      assert.equal(swept.code, 0, swept.err);
      return (await devReads()) ? undefined : true;
    });
  });
});
