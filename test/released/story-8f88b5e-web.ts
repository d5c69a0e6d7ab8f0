// Tests that the web sessions, passkeys and the recording of 8f88b5e still work.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { TEAM } from "../../demo/slack/seed.ts";
import { makeAuthenticator, type SavedKey } from "../support/authenticator.ts";
import { type Browser, openBrowser } from "../support/browser.ts";
import { sendCommand, waitForCardText } from "../support/chat.ts";
import { writesFor } from "../support/scenario-steps.ts";
import { ana, finn } from "../support/test-env.ts";
import { confirmWithPasskey, enterWithPasskey, press } from "../support/web.ts";
import { releaseIn } from "./releases.ts";
import type { SavedDemo } from "./saved-demo.ts";
import type { Story } from "./story.ts";
import { finish, savedCard } from "./story-steps.ts";

type Name = "ana" | "ben" | "finn";

interface Person {
  readonly passkey: SavedKey;
  readonly cookies: { readonly localhost: Readonly<Record<string, string>> };
}

const baseUrl = "http://localhost:4421";
const person = (name: Name): Person => releaseIn("8f88b5e").json<Record<Name, Person>>("people.json")[name];
const keyOf = (name: Name) => makeAuthenticator(baseUrl, person(name).passkey);

/** With the cookies that the release gave this person. */
export function browserOf(demo: SavedDemo, name: Name): Browser {
  const otherUrls = ["http://127.0.0.1:4421"];
  const browser = openBrowser({
    baseUrl,
    otherUrls,
    port: demo.port() ?? 0,
    providers: Object.values(demo.providers()),
  });
  for (const [cookie, value] of Object.entries(person(name).cookies.localhost)) browser.cookies.set(cookie, value);
  return browser;
}

export const usesWebPage: Story = (opened) => {
  test("Finn's session is still open, and his passkey adds the second signature to Ben's", async () => {
    const demo = opened();
    const browser = browserOf(demo, "finn");
    const asked = await press(browser, await browser.open("/web/requests/r-w9fbtqj"), "Approve");
    await confirmWithPasskey(browser, asked, keyOf("finn"));

    const says = await waitForCardText(demo, savedCard(demo, "r-w9fbtqj"), /is done and verified/);
    assert.match(says, /U0BEN0001.*signed with a passkey.*U0FINN001.*signed with a passkey/s);
    assert.equal(writesFor(demo.cluster, "r-w9fbtqj").length, 1);
  });

  test("the request from Slack's outage has got one card, keeps Finn's vote, and calls the pager no more", async () => {
    const demo = opened();
    await demo.card(({ text }) => text.endsWith("(r-xssfkrw)"));
    await finish(demo, "r-xssfkrw", { earlier: finn });
    assert.equal(writesFor(demo.cluster, "r-xssfkrw").length, 1);
    assert.deepEqual(demo.servers.pagerCalls, []);
  });

  test("Ana's passkey keeps its vote, and opens the page only after the second", async () => {
    const demo = opened();
    const opensPage = async () =>
      (await enterWithPasskey(browserOf(demo, "ana"), keyOf("ana"))).url.pathname === "/web";
    assert.equal(await opensPage(), false);
    await finish(demo, "r-76ew7qm");
    assert.equal(await opensPage(), true);
  });

  test("the recording is handed over as it was recorded", async () => {
    const demo = opened();
    const claims = { email: "ana@acme-robotics.example", email_verified: "true" };
    const groups = ["engineers", "platform"];
    const { slack, company } = demo.providers();
    slack.signsIn = { slack: { teamId: TEAM.id, userId: ana } };
    company.signsIn = { subject: "acme-1001", claims, groups, authenticatedAt: demo.clock.now() };
    const answer = await sendCommand(demo, ana, "recording sh-62380z5");
    const link = /http:\S+\/login\?s=[\w-]{43}/.exec(answer)?.[0] ?? assert.fail(answer);

    const browser = browserOf(demo, "ana");
    const { html } = await browser.submit(await browser.click(await browser.open(link)));
    assert.match(html, /Grüße from the shell/);
    assert.match(createHash("sha256").update(html).digest("hex"), /^fd8e3388.*de48bd$/);
  });
};
