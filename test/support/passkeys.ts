// Enrols a passkey as a person does: by the link from Slack, the pages, and the approvals of its request.

import assert from "node:assert/strict";
import type { Message } from "../../demo/slack/records.ts";
import { fingerprintOf } from "../../src/core/records/passkey.ts";
import { type Authenticator, makeAuthenticator } from "./authenticator.ts";
import type { Browser, LoadedPage } from "./browser.ts";
import { approve, cardOf, requestIn, sendCommand, waitForCardText } from "./chat.ts";
import { type BotEnv, ben, chloe, finn } from "./test-env.ts";
import { formOf, press, send } from "./web.ts";

export async function askForLink(testEnv: Pick<BotEnv, "slack">, user: string, more = ""): Promise<string> {
  const answer = await sendCommand(testEnv, user, `passkey add${more}`);
  return /https?:\/\/[^\s|>]+\?s=[\w-]{43}/.exec(answer)?.[0] ?? assert.fail(`no link in: ${answer}`);
}

/** Returns the page that makes the key. A sign-in on the way is that of whom the scripted providers name. */
export async function openKeyPage(browser: Browser, link: string): Promise<LoadedPage> {
  let page = await browser.open(link);
  if (page.url.pathname === "/login") page = await browser.click(await browser.submit(await browser.click(page)));
  return press(browser, page, "Go on in this browser");
}

export function makeKey(browser: Browser, page: LoadedPage, key: Authenticator): Promise<LoadedPage> {
  const form = formOf(page, "Make the passkey");
  return send(browser, form, { passkey: JSON.stringify(key.create(form.challenge)) });
}

export interface Enrolment {
  readonly key: Authenticator;
  readonly fingerprint: string;
  readonly card: Message;
}

export async function requestPasskey(testEnv: BotEnv, browser: Browser, user: string): Promise<Enrolment> {
  const page = await openKeyPage(browser, await askForLink(testEnv, user, " because I am on call"));
  const key = makeAuthenticator(page.url.origin);
  const { text } = await makeKey(browser, page, key);
  return { key, fingerprint: fingerprintOf(key.credential), card: await cardOf(testEnv, requestIn(text)) };
}

/** By default, two others approve, as the tests' policy demands. */
export async function enrolPasskey(
  testEnv: BotEnv,
  browser: Browser,
  user: string,
  approvers = [ben, chloe, finn].filter((other) => other !== user).slice(0, 2),
): Promise<Enrolment> {
  const enrolment = await requestPasskey(testEnv, browser, user);
  for (const approver of approvers) await approve(testEnv, approver, enrolment.card);
  await waitForCardText(testEnv, enrolment.card, /is done and verified/);
  return enrolment;
}
