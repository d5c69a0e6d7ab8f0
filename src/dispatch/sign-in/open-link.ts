// The first steps of a sign-in: making its link, opening that, and going on to Slack.

import type { SlackAccount } from "../../core/person.ts";
import { requestOfPurpose, type SignIn, type SignInPurpose } from "../../core/records/sign-in.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import {
  advanceSignIn,
  alreadyOpenedRefusal,
  beginSignIn,
  checkSignInOpen,
  isSameSecret,
} from "../../identity/session.ts";
import { appendAudit } from "../append-audit.ts";
import { plainEvent } from "../audit-events.ts";
import { addressOf, type FlowContext, signInPaths } from "./flow-context.ts";
import { refuseUnknownLink } from "./flow-refusals.ts";
import { bindPurpose, type PageText } from "./purposes.ts";
import { hashOf, newSecret, newSecrets } from "./secrets.ts";

export interface BeginInput {
  readonly account: SlackAccount;
  readonly name: string;
  readonly purpose: SignInPurpose;
}

export interface Begun {
  readonly url: string;
  readonly expiresAt: number;
  readonly signIn: SignIn;
}

export interface BrowserRedirect {
  readonly to: URL;
  readonly cookie: string;
}

export async function begin(flow: FlowContext, input: BeginInput): Promise<Begun> {
  const { deps } = flow;
  const { store, clock, random, channels } = deps;
  const secret = newSecret(random);
  const id = newSecret(random).slice(0, 16);
  const signIn = beginSignIn({ id, ...input, linkHash: hashOf(secret), now: clock.now() });

  const person = await deps.people.person(input.account.userId);
  const details = {
    userId: input.account.userId,
    signIn: id,
    purpose: input.purpose.kind,
    expiresAt: signIn.expiresAt,
  };
  const request = requestOfPurpose(input.purpose);
  const event = { ...plainEvent("identity.begun", { actor: isRefusal(person) ? null : person, details }), request };

  await store.transact(async (tx) => {
    await tx.signIns.insert(signIn);
    await appendAudit(tx, event, channels.audit);
  });
  deps.nudge();
  return { url: `${addressOf(flow, signInPaths.landing)}?s=${secret}`, expiresAt: signIn.expiresAt, signIn };
}

export async function landing(flow: FlowContext, linkSecret: string): Promise<PageText | Refusal> {
  const { deps, purposes, refused } = flow;
  const { store, clock } = deps;

  const signIn = await store.signIns.byLink(hashOf(linkSecret));
  if (signIn === null) return refused(null, "link", refuseUnknownLink());
  const closed = checkSignInOpen(signIn, clock.now());
  if (closed !== null) return refused(signIn, "link", closed);

  const text = await bindPurpose(purposes, signIn).landing();
  return isRefusal(text) ? refused(signIn, "link", text) : text;
}

export async function toSlack(
  flow: FlowContext,
  linkSecret: string,
  cookie: string | null,
): Promise<BrowserRedirect | Refusal> {
  const { deps, refused } = flow;
  const { store, clock, random, providers } = deps;

  const signIn = await store.signIns.byLink(hashOf(linkSecret));
  if (signIn === null) return refused(null, "link", refuseUnknownLink());

  const isSameBrowser = cookie !== null && isSameSecret(signIn.browserHash, hashOf(cookie));
  const browser = isSameBrowser ? cookie : newSecret(random);
  const secrets = newSecrets(random);
  const next = advanceSignIn(signIn, { kind: "opened", browserHash: hashOf(browser), secrets }, clock.now());
  if (isRefusal(next)) return refused(signIn, "link", next);

  const to = await providers.slack.begin(secrets, addressOf(flow, signInPaths.slackCallback), {});
  if (isRefusal(to)) return refused(signIn, "slack", to);

  const isStored = await store.transact((tx) => tx.signIns.replace(next, signIn.revision));
  return isStored ? { to, cookie: browser } : refused(signIn, "link", alreadyOpenedRefusal(signIn));
}
