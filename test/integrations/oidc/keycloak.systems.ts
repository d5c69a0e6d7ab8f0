// Tests sign-in with groups, their renewal and logout with the whole bot and the real Keycloak.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { freePorts } from "../../cluster/ports.ts";
import { until } from "../../cluster/until.ts";
import { sendCommand } from "../../support/chat.ts";
import { signInAtKeycloak, startKeycloak } from "../../support/keycloak.ts";
import { withMapping } from "../../support/linked.ts";
import { openPlainBrowser } from "../../support/plain-browser.ts";
import { errorsOf } from "../../support/scenario-steps.ts";
import { ana, ben, chloe, identitySecrets, startTestEnv } from "../../support/test-env.ts";

const [port] = await freePorts(1);
const baseUrl = `http://127.0.0.1:${port}`;
const redirectUris = [`${baseUrl}/login/provider/callback`];
const keycloak = await startKeycloak(
  { after },
  {
    users: { ana: ["dba", "oncall"], ben: ["dba"], chloe: ["dba"] },
    clients: [{ clientId: "countersign", secret: identitySecrets.providerClientSecret, redirectUris }],
    // Each refresh token works once.
    settings: { revokeRefreshToken: true, refreshTokenMaxReuse: 0 },
  },
);
const identity = `identity:
  baseUrl: ${baseUrl}
  allowHttpLoopback: true
  provider: { title: Keycloak, issuer: "${keycloak.issuer}", clientId: countersign, groupsClaim: groups, claims: [email] }
  slack: { clientId: "1.2" }
  groupsExpireAfter: 3s
  renewGroupsFor: 1d
limits: { commandsPerMinute: 1000 }
`;
const groups = "groups:\n  - { name: dba, idpGroups: dba }\n  - { name: oncall, idpGroups: oncall }\n";
const signIn = {
  clientId: "1.2",
  clientSecret: identitySecrets.slackClientSecret,
  redirectUrls: [`${baseUrl}/login/slack/callback`],
};
const testEnv = await startTestEnv(
  { after },
  {
    config: (text) =>
      `${withMapping(text).replace("port: 0", `port: ${port}`).replace("groups:\n", groups)}${identity}`,
    slack: { signIn },
  },
);
await testEnv.startBot();

async function logIn(user: string, inSlack: string, name: string): Promise<void> {
  const link =
    /http:\/\/127\.0\.0\.1:\d+\/login\?s=[\w-]{43}/.exec(await sendCommand(testEnv, user, "login"))?.[0] ?? "";
  const browser = openPlainBrowser({ stopAt: [] });
  const form = await browser.press(await browser.open(link.replace("/login?", "/login/slack?")), inSlack);
  const consent = await signInAtKeycloak(browser, form, name);
  assert.match(consent.html, /The bot renews your groups at Keycloak/);
  assert.match((await browser.press(consent, "Yes, link them")).html, /You are signed in/);
}

const whoami = (user: string, isSo: (answer: string) => boolean): Promise<string> =>
  until({ what: `whoami ${isSo}`, withinMs: 60_000, everyMs: 300 }, async () => {
    const answer = await sendCommand(testEnv, user, "whoami");
    return isSo(answer) ? answer : undefined;
  });

async function offlineSessions(name: string): Promise<number> {
  const [client] = (await keycloak.admin("GET", "/clients?clientId=countersign")) as readonly { id: string }[];
  const path = `/users/${await keycloak.userId(name)}/offline-sessions/${client?.id}`;
  return ((await keycloak.admin("GET", path)) as readonly unknown[]).length;
}

test("a sign-in brings the groups, a renewal finds that one was removed, and logout ends the session at Keycloak", async () => {
  await logIn(ana, "Ana Ortiz", "ana");
  // Groups last three seconds here, so on a busy machine an answer may show them as expired between two renewals.
  await whoami(ana, (said) => said.includes("groups renewed") && /dba: by “dba” of Keycloak\n.*oncall: by/s.test(said));
  await keycloak.removeFromGroup("ana", "dba");
  await whoami(ana, (said) => !said.includes("dba") && said.includes("oncall: by") && !said.includes("expired"));
  assert.equal(await offlineSessions("ana"), 1);
  assert.match(await sendCommand(testEnv, ana, "logout"), /You are signed out/);
  await until(
    { what: "Keycloak ends the session", withinMs: 30_000 },
    async () => (await offlineSessions("ana")) === 0 || undefined,
  );
});

test("who is disabled, or loses their last group, must sign in again", async () => {
  await logIn(ben, "Ben Adeyemi", "ben");
  await logIn(chloe, "Chloe Martin", "chloe");
  await keycloak.admin("PUT", `/users/${await keycloak.userId("ben")}`, { enabled: false });
  await keycloak.removeFromGroup("chloe", "dba");
  for (const user of [ben, chloe]) await whoami(user, (said) => /did not renew them\. To sign in again/.test(said));
  await testEnv.stopBot();
  const records = await testEnv.records();
  assert.deepEqual(
    records.flatMap(({ code, details }) => (code === "identity.unrenewed" ? [details.says] : [])).toSorted(),
    ['Keycloak left out the claim "groups".', "Keycloak no longer accepts the sign-in (invalid_grant)."],
  );
  assert.doesNotMatch(JSON.stringify([records, testEnv.faults]), /eyJ[\w-]+\.[\w-]/);
  assert.deepEqual(errorsOf(testEnv), []);
});
