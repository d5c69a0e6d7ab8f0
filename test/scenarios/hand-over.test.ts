// Tests that a token grant's kubeconfig goes from a Slack button to one page for its holder, and nowhere else.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { TEAM } from "../../demo/slack/seed.ts";
import type { IdentityConfig } from "../../src/core/config/config.ts";
import { openBrowser } from "../support/browser.ts";
import { messageText, sendCommand } from "../support/chat.ts";
import { grantAndApprove, startGrantsEnv, waitForDirectMessage } from "../support/grants.ts";
import { errorsOf } from "../support/scenario-steps.ts";
import { scriptedProvider } from "../support/scripted-provider.ts";
import { actionIdOf, ben, dev } from "../support/test-env.ts";

const baseUrl = "https://ops.example.test";
const issuer = "https://id.example.test";

/** Put over the configuration, so that calls stay the bot's own: what the cluster lets people do is not what is tested here. */
const identity: IdentityConfig = {
  baseUrl,
  provider: {
    title: "Example IdP",
    issuer,
    clientId: "countersign",
    clientSecretEnv: "A",
    scopes: ["openid"],
    groupsClaim: null,
    claims: [],
    signingAlgorithm: "RS256",
    asksUserinfo: false,
  },
  slack: { clientId: "1.2", clientSecretEnv: "B" },
  groupMaxAgeMs: 43_200_000,
  stepUpFreshForMs: 900_000,
  allowHttpLoopback: false,
};

test("the button in the holder's message, a sign-in, one page: the kubeconfig works, and is found nowhere else", async (t) => {
  const slack = scriptedProvider("https://slack.example.test", "Slack");
  const company = scriptedProvider(issuer, "Example IdP");
  const lines: string[] = [];
  const note = (message: string, fields?: object) => void lines.push(`${message} ${JSON.stringify(fields ?? {})}`);
  const here = await startGrantsEnv(t, undefined, () => ({
    over: (config) => ({ ...config, identity }),
    openProviders: async () => ({ slack, company }),
    log: { debug: note, info: note, warn: note, error: note },
  }));
  const { testEnv, port } = here;
  const signsIn = (user: string, subject: string) => {
    slack.signsIn = { slack: { teamId: TEAM.id, userId: user }, name: user };
    company.signsIn = { subject, name: `${subject}@example.com` };
  };
  const browser = () => openBrowser({ baseUrl, port, providers: [slack, company] });
  const linkIn = (words: string) => /https:\/\/ops\.example\.test\/login\?s=[\w-]{43}/.exec(words)?.[0] ?? "";
  signsIn(dev, "dev");
  const devs = browser();
  const linked = await devs.submit(await devs.click(await devs.open(linkIn(await sendCommand(testEnv, dev, "login")))));
  assert.match(linked.text, /You are signed in/);

  const id = await grantAndApprove(here, `grant <@${dev}> read-logs on shop for 1h --as token because of an alarm`);
  const told = await waitForDirectMessage(here, dev, /You have read-logs in shop on production/);
  assert.match(messageText(told), /Get your kubeconfig/);
  const before = testEnv.slack.ephemerals(dev).length;
  await testEnv.slack.as(dev).click({ channel: told.channel, ts: told.ts }, actionIdOf(told, "run-command"));
  const answer = await testEnv.slack.waitUntil(() => testEnv.slack.ephemerals(dev)[before], "the link", 60_000);
  assert.match(messageText(answer), /The page shows the kubeconfig once/);
  const url = linkIn(messageText(answer));
  assert.match(await sendCommand(testEnv, ben, `fetch ${id}`), /it belongs to /);

  const own = browser();
  const consent = await own.click(await own.open(url));
  assert.match(consent.text, /It gives read-logs in shop on production until .* Anybody who has the file can use it/);
  const done = await own.submit(consent);
  assert.equal(done.status, 200, done.text);
  const token = /&quot;token&quot;: &quot;([^&]+)&quot;/.exec(done.html)?.[1] ?? "";
  assert.ok(token.length > 20, done.html);
  const pods = await fetch(`${testEnv.cluster.url}/api/v1/namespaces/shop/pods`, {
    headers: { authorization: `Bearer ${token}` },
  });
  assert.equal(pods.status, 200);
  assert.match(
    await sendCommand(testEnv, dev, `fetch ${id}`),
    /already got the kubeconfig of .*only once[\s\S]*revoke r-/,
  );

  await testEnv.stopBot();
  const channels = ["#general", "#platform-approvals", "#countersign-audit", told.channel];
  const said = [...channels.map((name) => testEnv.slack.messages(name)), ...[dev, ben].map(testEnv.slack.ephemerals)];
  assert.ok(said.flat().length > 5 && !JSON.stringify(said).includes(token), "Slack");
  assert.ok(lines.length > 0 && !lines.join("\n").includes(token), "logs");
  const records = JSON.stringify(await testEnv.records());
  assert.ok(records.includes("grant.handed-over") && !records.includes(token), "audit");
  for (const file of readdirSync(testEnv.directory, { recursive: true, withFileTypes: true }).filter((one) =>
    one.isFile(),
  ))
    assert.ok(!readFileSync(join(file.parentPath, file.name), "latin1").includes(token), file.name);
  assert.deepEqual(errorsOf(testEnv), []);
});
