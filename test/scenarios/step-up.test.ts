// Tests that a top-tier request cannot be approved from Slack alone, only after both sign-ins.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { startLocalIdp } from "../../demo/idp/idp.ts";
import { SECURITY_KEY } from "../../demo/idp/people.ts";
import type { Message } from "../../demo/slack/records.ts";
import { freePort } from "../cluster/ports.ts";
import { grantPrinted, viewBinding, withMapping } from "../support/linked.ts";
import { openPlainBrowser, type PlainBrowser, type PlainPage } from "../support/plain-browser.ts";
import { ask, errorsOf, seedDeployment, until, waitForFirstRevision } from "../support/scenario-steps.ts";
import { ana, ben, startTestEnv, type TestEnv, writesOf } from "../support/test-env.ts";

const minute = 60_000;

interface Arrived {
  readonly testEnv: TestEnv;
  readonly browser: PlainBrowser;
  /** How far the company's provider is behind: what it says of the time is so much older. */
  readonly behind: { ms: number };
}

const linkIn = (shown: unknown): string =>
  /http:\/\/127\.0\.0\.1:\d+\/login\?s=[\w-]{43}/.exec(JSON.stringify(shown))?.[0] ?? "";

/** Ben submits his approval; what the form, which is his alone to see, says then. */
async function submits(testEnv: TestEnv, card: Message): Promise<{ readonly url: string; readonly code: string }> {
  await testEnv.vote(ben, card, "approve");
  const view = await testEnv.slack.waitUntil(
    () => testEnv.slack.modalsOf(ben).find((one) => linkIn(one.view) !== "")?.view,
    "the link to sign in with",
    10_000,
  );
  const shown = JSON.stringify(view);
  assert.match(shown, /, sign in at Acme sign-in/);
  assert.match(shown, /If it does not, stop and tell your security team/);
  return { url: linkIn(view), code: /"([0-9A-Z]{3}-[0-9A-Z]{3})"/.exec(shown)?.[1] ?? "no code" };
}

/** Ben is linked, and the only one whose approval is asked for: freshly signed in, by this `acr`. */
async function arrive(t: TestContext, acr: string): Promise<Arrived> {
  const port = await freePort();
  const baseUrl = `http://127.0.0.1:${port}`;
  const secrets = { providerClientSecret: "hush-provider", slackClientSecret: "hush-slack" };
  const behind = { ms: 0 };
  const idp = await startLocalIdp({
    port: 0,
    clients: [
      {
        clientId: "countersign",
        clientSecret: secrets.providerClientSecret,
        redirectUris: [`${baseUrl}/login/provider/callback`],
        name: "Countersign",
      },
    ],
    clock: { now: () => Date.now() - behind.ms },
  });
  t.after(() => idp.stop());
  const identity = `identity:
  baseUrl: ${baseUrl}
  allowHttpLoopback: true
  provider: { title: Acme sign-in, issuer: "${idp.issuer}", clientId: countersign, scopes: [openid, profile, email, groups], groupsClaim: groups, claims: [email], signingAlgorithm: ES256 }
  slack: { clientId: "1.2" }
`;
  const top = `      approvals:\n        count: 1\n        from: payments-leads\n        stepUp: { maxAge: 5m, acr: "${acr}" }\n`;
  const testEnv = await startTestEnv(t, {
    config: (text) =>
      `${withMapping(text)
        .replace("[readers, operators]", "[platform]")
        .replace("port: 0", `port: ${port}`)
        .replace('"@payments-leads" #', '"@payments-leads"\n    idpGroups: payments-leads #')
        .replace("      approvals:\n        count: 2\n        from: [payments-leads, platform]\n", top)}${identity}`,
    slack: {
      signIn: {
        clientId: "1.2",
        clientSecret: secrets.slackClientSecret,
        redirectUrls: [`${baseUrl}/login/slack/callback`],
      },
    },
    identitySecrets: secrets,
  });
  await grantPrinted(testEnv.cluster, testEnv.configFile, ["--namespaces", "shop"]);
  testEnv.cluster.objects.put(viewBinding("oidc:platform", "shop"));
  seedDeployment(testEnv.cluster, "top");
  await waitForFirstRevision(testEnv.cluster, "top");
  await testEnv.startBot();
  for (const who of [anaOrtiz, benAdeyemi]) {
    const before = testEnv.slack.ephemerals(who.user).length;
    await testEnv.slack.as(who.user).command("#general", "/ops", "login");
    const answer = await testEnv.slack.waitUntil(() => testEnv.slack.ephemerals(who.user)[before], "the link", 60_000);
    const own = openPlainBrowser({ stopAt: [] });
    assert.match(
      (await own.press(await throughBoth(own, linkIn(answer.blocks), who), "Yes, link them")).html,
      /You are signed in/,
    );
  }
  return { testEnv, browser: openPlainBrowser({ stopAt: [] }), behind };
}

const anaOrtiz = { user: ana, atSlack: "Ana Ortiz", first: "Ana" };
const benAdeyemi = { user: ben, atSlack: "Ben Adeyemi", first: "Ben" };

/** From the link to the page after the company's provider; with the key where it asks for it. */
async function throughBoth(browser: PlainBrowser, url: string, who = benAdeyemi): Promise<PlainPage> {
  const atSlack = await browser.open(url.replace("/login?", "/login/slack?"));
  const chosen = await browser.press(await browser.press(atSlack, who.atSlack), `Sign in as ${who.first}`);
  return chosen.html.includes("Confirm with your security key") ? browser.press(chosen, "Confirm") : chosen;
}

test("Guarantee (sign-in): If the policy requires a fresh sign-in, a Slack session alone is not enough to approve", async (t) => {
  const { testEnv, browser } = await arrive(t, SECURITY_KEY);
  const card = await ask(testEnv, "restart shop/top", "top");
  const { url, code } = await submits(testEnv, card);
  assert.equal(writesOf(testEnv.cluster).length, 0, "the click alone changes nothing");
  const landing = await browser.open(url);
  assert.ok(landing.html.includes(`Match code: ${code}.`), landing.html);
  assert.match(landing.html, /You approve: .*top/i);
  const consent = await throughBoth(browser, url);
  assert.ok(consent.html.includes(`Match code: ${code}.`), consent.html);
  assert.match(consent.html, /You are signed in as Ben Adeyemi \(acme-1002\) at Acme sign-in/);
  const told = testEnv.slack.waitForMessage(({ text }) => /You approved r-\w+ with a fresh sign-in\./.test(text));
  const done = await browser.press(consent, "Approve r-");
  assert.equal(done.status, 200, done.html);
  assert.match(done.html, /You approved r-/);
  assert.match(
    JSON.stringify((await until(testEnv, card, "is done and verified")).blocks),
    /approved with a fresh sign-in/,
  );
  assert.equal(testEnv.slack.channel((await told).channel)?.kind, "im");
  const again = await browser.open(url);
  assert.match(again.html, /already finished\. A link works once/);
  assert.ok(writesOf(testEnv.cluster).length > 0);
  await testEnv.stopBot();
  const records = await testEnv.records();
  const cast = records.find((one) => one.code === "vote.cast");
  assert.match(JSON.stringify(cast?.details.stepUp), /"acr":"urn:countersign:demo:mfa"/);
  const order = ["identity.proven", "vote.cast", "request.approved", "write.intended"].map((wanted) =>
    records.findIndex(({ code: one }) => one === wanted),
  );
  assert.deepEqual(
    [...order].sort((a, b) => a - b),
    order,
  );
  assert.deepEqual(errorsOf(testEnv), []);
});

/** Refused at the company's leg, an event, and nothing was voted or written. */
async function nothingOf(testEnv: TestEnv): Promise<void> {
  assert.equal(writesOf(testEnv.cluster).length, 0);
  await testEnv.stopBot();
  const records = await testEnv.records();
  const refused = records.filter(({ code }) => code === "identity.refused");
  assert.deepEqual(
    refused.map(({ details, request }) => [details.leg, details.purpose, request === null]),
    [["company", "vote", false]],
  );
  assert.ok(!records.some(({ code }) => code === "vote.cast" || code === "identity.proven"));
  assert.deepEqual(errorsOf(testEnv), []);
}

test("a sign-in without the acr that is asked for approves nothing", async (t) => {
  const { testEnv, browser } = await arrive(t, "urn:acme:nobody-has-this");
  const card = await ask(testEnv, "restart shop/top", "top");
  const page = await throughBoth(browser, (await submits(testEnv, card)).url);
  assert.equal(page.status, 403);
  assert.match(
    page.html,
    /has the strength \(acr\) &quot;urn:countersign:demo:password&quot;, but &quot;urn:acme:nobody-has-this&quot; is required/,
  );
  await nothingOf(testEnv);
});

test("a sign-in whose auth_time is too old approves nothing", async (t) => {
  const { testEnv, browser, behind } = await arrive(t, SECURITY_KEY);
  const card = await ask(testEnv, "restart shop/top", "top");
  const { url } = await submits(testEnv, card);
  const atSlack = await browser.open(url.replace("/login?", "/login/slack?"));
  behind.ms = 8 * minute;
  const withPassword = await browser.press(await browser.press(atSlack, "Ben Adeyemi"), "Sign in as Ben");
  behind.ms = 0;
  const page = await browser.press(withPassword, "Confirm");
  assert.equal(page.status, 403);
  assert.match(page.html, /is 8 minutes old, and the limit is 5 minutes/);
  await nothingOf(testEnv);
});
