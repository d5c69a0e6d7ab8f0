// Tests entering the web page and voting there with the real Keycloak, while Slack is down.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { webSection } from "../../../demo/pager/section.ts";
import { startDemoPager } from "../../../demo/pager/start.ts";
import { freePorts } from "../../cluster/ports.ts";
import { until } from "../../cluster/until.ts";
import { sendCommand } from "../../support/chat.ts";
import { signInAtKeycloak, startKeycloak } from "../../support/keycloak.ts";
import { grantPrinted, withMapping } from "../../support/linked.ts";
import { openPlainBrowser } from "../../support/plain-browser.ts";
import { takeSlackAway } from "../../support/slack-outage.ts";
import { ana, ben, chloe, identitySecrets, startTestEnv } from "../../support/test-env.ts";
import { enterBySignIn, linkOn, textOn } from "../../support/web-sign-in.ts";

const [botPort = 0, pagerPort = 0] = await freePorts(2);
const baseUrl = `http://localhost:${botPort}`;
const webUrl = `${baseUrl}/web`;
const callback = `${webUrl}/callback`;
const redirectUris = [`${baseUrl}/login/provider/callback`, callback];
const keycloak = await startKeycloak(
  { after },
  {
    users: { ana: ["staff"], ben: ["staff", "leads"], chloe: ["staff", "leads"], stranger: ["staff", "leads"] },
    clients: [{ clientId: "countersign", secret: identitySecrets.providerClientSecret, redirectUris }],
  },
);

const sections = `identity:
  baseUrl: ${baseUrl}
  allowHttpLoopback: true
  provider: { title: Keycloak, issuer: "${keycloak.issuer}", clientId: countersign, groupsClaim: groups, claims: [email] }
  slack: { clientId: "1.2" }
limits: { commandsPerMinute: 1000 }
${webSection({ botPort, idpPort: 0, pagerPort })}`;

function configure(text: string): string {
  const withLeads = text
    .replace("groups:\n", "groups:\n  - { name: leads, idpGroups: leads }\n")
    .replace("from: [payments-leads, platform]", "from: leads");
  return `${withMapping(withLeads).replace("port: 0", `port: ${botPort}`)}${sections}`;
}

const redirectUrls = [`${baseUrl}/login/slack/callback`];
const signIn = { clientId: "1.2", clientSecret: identitySecrets.slackClientSecret, redirectUrls };
const testEnv = await startTestEnv({ after }, { config: configure, slack: { signIn } });
const pager = await startDemoPager({ port: pagerPort, webUrl, slack: testEnv.slack });
after(pager.stop);
await grantPrinted(testEnv.cluster, testEnv.configFile, []);
await testEnv.startBot();

async function link(user: string, inSlack: string, name: string): Promise<void> {
  const [address = ""] =
    /http:\/\/localhost:\d+\/login\?s=[\w-]{43}/.exec(await sendCommand(testEnv, user, "login")) ?? [];
  const browser = openPlainBrowser({ stopAt: [] });
  const form = await browser.press(await browser.open(address.replace("/login?", "/login/slack?")), inSlack);
  const linked = await browser.press(await signInAtKeycloak(browser, form, name), "Yes, link them");
  assert.match(textOn(linked), /You are signed in/);
}

/** Keycloak shows no form while its session is fresh enough. */
const enterAs = (name: string, address = webUrl) =>
  enterBySignIn(address, async (browser, page) =>
    page.url.origin === baseUrl ? page : signInAtKeycloak(browser, page, name),
  );

test("people enter and vote by Keycloak while Slack is down", async (t) => {
  await link(ana, "Ana Ortiz", "ana");
  await link(ben, "Ben Adeyemi", "ben");
  await link(chloe, "Chloe Martin", "chloe");
  takeSlackAway(testEnv.slack);

  const anas = await enterAs("ana");
  async function request(text: string): Promise<string> {
    const address = linkOn(await anas.request(text), "Open r-").href;
    const isOpen = async () => /pager/i.test(textOn(await anas.browser.open(address)));
    await until({ what: "the pager has taken the call", withinMs: 60_000, everyMs: 300 }, async () =>
      pager.calls.some((call) => call.link === address) && (await isOpen()) ? true : undefined,
    );
    return address;
  }
  const first = await request("freeze production for 1h because of the sale");
  const second = await request("freeze production for 2h because of the load");

  await t.test("an account that is linked to nobody gets no session", async () => {
    assert.match(textOn((await enterAs("stranger")).entered), /is not linked to a Slack account/);
  });

  const bens = await enterAs("ben", first);
  const { browser } = bens;
  /** The session of the page is not enough: Ben types his password again. Returns the way back, not yet opened. */
  async function signInToApprove(address: string): Promise<URL> {
    await keycloak.admin("POST", `/users/${await keycloak.userId("ben")}/logout`);
    const confirmation = await browser.press(await browser.open(address), "Approve");
    const form = await browser.open(linkOn(confirmation, "Confirm with Keycloak"));
    assert.equal(form.url.searchParams.get("max_age"), "300");
    return (await signInAtKeycloak(browser.stoppingAt(callback), form, "ben")).url;
  }

  await t.test("Guarantee (sign-in): a fresh sign-in at Keycloak confirms one vote, once", async () => {
    assert.equal(bens.entered.url.href, first);

    // The list of votes at the end shows that the confirmation which Ben leaves open casts none.
    await signInToApprove(second);
    const forFirst = await signInToApprove(first);
    const answer = await browser.open(forFirst);
    assert.match(textOn(answer), /Your approval of .* is recorded/);
    assert.equal((await browser.open(forFirst)).url.href, answer.url.href, "a reload leads to the same answer");
  });

  await t.test(
    "a group that Keycloak has taken away no longer counts, and the other vote runs the request",
    async () => {
      const chloes = await enterAs("chloe");
      assert.match(textOn(await chloes.approve(first)), /Your approval of .* is recorded/);
      await until({ what: "the freeze is in force", withinMs: 60_000, everyMs: 300 }, async () =>
        /Done and verified/i.test(textOn(await anas.browser.open(first))) ? true : undefined,
      );

      await keycloak.removeFromGroup("chloe", "leads");
      assert.match(textOn(await chloes.approve(second)), /⛔.*leads/);
    },
  );

  await testEnv.stopBot();
  const votes = (await testEnv.records()).filter(({ code, outcome }) => code === "vote.cast" && outcome === "ok");
  assert.deepEqual(
    votes.map(({ request, actor, details }) => [`${webUrl}/requests/${request}`, actor?.userId, details.webProof]),
    [
      [first, ben, "sign-in"],
      [first, chloe, "sign-in"],
    ],
  );
});
