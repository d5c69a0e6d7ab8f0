// The browser flow of a sign-in: open the link, sign in at Slack, then at the company's provider, and agree.
// Every refused step is an audit event.
import type { SlackAccount } from "../../core/person.ts";
import type { Authentication, IdentityProvider, SignInDemands } from "../../core/ports/identity-provider.ts";
import { requestOfPurpose, type SignIn, type SignInProgress, type SignInPurpose } from "../../core/records/sign-in.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import {
  alreadyOpenedRefusal,
  beginSignIn,
  checkAccount,
  checkSignInOpen,
  isSameSecret,
  outOfOrderRefusal,
  step,
} from "../../identity/session.ts";
import { formatNewLinkHint } from "../../identity/sign-in-hints.ts";
import { appendAudit } from "../append-audit.ts";
import { plainEvent } from "../audit-events.ts";
import type { SignInDeps } from "./deps.ts";
import { bindPurpose, type ConsentText, type PageText, type Purposes } from "./purposes.ts";
import { createRefusalRecorder, type Leg } from "./refused.ts";
import { hashOf, newSecret, newSecrets } from "./secrets.ts";

/** Fixed: registered with the providers as redirect URIs, one each (RFC 9700 section 4.4, mix-up). */
export const signInPaths = {
  landing: "/login",
  slack: "/login/slack",
  slackCallback: "/login/slack/callback",
  companyCallback: "/login/provider/callback",
  agree: "/login/agree",
} as const;

export interface SignInFlow {
  /** Starts and records a sign-in. Show the returned address only to that person. */
  begin(input: {
    readonly account: SlackAccount;
    readonly name: string;
    readonly purpose: SignInPurpose;
  }): Promise<{ readonly url: string; readonly expiresAt: number; readonly signIn: SignIn }>;
  /** The link was opened: changes nothing, since scanners of links open them too. */
  landing(linkSecret: string): Promise<PageText | Refusal>;
  /** Binds the sign-in to this browser, and sends it to Slack. */
  toSlack(linkSecret: string, cookie: string | null): Promise<Bound | Refusal>;
  /** Handles the return from Slack, and redirects to the company's provider. */
  backFromSlack(cookie: string | null, cameBackTo: URL): Promise<URL | Refusal>;
  /** Handles the return from the company's provider. The consent page is at `signInPaths.agree`. */
  backFromCompany(cookie: string | null, cameBackTo: URL): Promise<null | Refusal>;
  consent(cookie: string | null): Promise<(ConsentText & { readonly formToken: string }) | Refusal>;
  agree(cookie: string | null, formToken: string | null): Promise<PageText | Refusal>;
}

interface Bound {
  readonly to: URL;
  readonly cookie: string;
}

interface CurrentSignIn {
  readonly signIn: SignIn;
  readonly half: SignInProgress;
}

export function signInFlow(deps: SignInDeps, purposes: Purposes): SignInFlow {
  const { store, clock, random, config, providers, channels } = deps;
  const refused = createRefusalRecorder(deps);
  const address = (path: string): string => `${config.baseUrl}${path}`;

  /** Returns this browser's sign-in, if it is in the state that this leg expects. */
  async function here(cookie: string | null, leg: Leg, state: SignIn["state"]): Promise<CurrentSignIn | Refusal> {
    const signIn = cookie === null ? null : await store.signIns.byBrowser(hashOf(cookie));
    if (signIn === null) return refused(null, leg, otherBrowser());
    const over = checkSignInOpen(signIn, clock.now());
    if (over !== null) return refused(signIn, leg, over);
    if (signIn.state !== state) return refused(signIn, leg, outOfOrderRefusal(signIn));
    const { half } = signIn;
    return half === null ? refused(signIn, leg, refuseForgotten(signIn)) : { signIn, half };
  }

  /**
   * Verifies a provider's callback. The leg's secrets are used up first, durably, so only one of two identical
   * callbacks goes on, at any replica.
   */
  async function cameBack(at: CurrentSignIn, leg: Leg, back: Back): Promise<CameBack | Refusal> {
    const { secrets } = at.half;
    // Reject the response of another sign-in before it can use up this one's secrets.
    if (secrets === null || !isSameSecret(back.url.searchParams.get("state"), secrets.state))
      return refused(at.signIn, leg, otherState(at.signIn));
    const signIn = await move(at.signIn, { kind: "came-back" }, leg);
    if (isRefusal(signIn)) return signIn;
    const proven = await back.from.finish(back.url, secrets, address(back.path), back.demands);
    if (isRefusal(proven)) return refused(signIn, leg, proven, "ends");
    if (proven.issuer !== back.from.issuer) return refused(signIn, leg, otherIssuer(signIn, proven, back.from), "ends");
    return { signIn, proven };
  }

  async function move(at: SignIn, event: Parameters<typeof step>[1], leg: Leg): Promise<SignIn | Refusal> {
    const next = step(at, event, clock.now());
    if (isRefusal(next)) return refused(at, leg, next);
    const isStored = await store.transact((tx) => tx.signIns.replace(next, at.revision));
    return isStored ? next : refused(at, leg, outOfOrderRefusal(at));
  }

  return {
    async begin(of) {
      const secret = newSecret(random);
      const id = newSecret(random).slice(0, 16);
      const signIn = beginSignIn({ id, ...of, linkHash: hashOf(secret), now: clock.now() });
      const person = await deps.people.person(of.account.userId);
      const details = { userId: of.account.userId, signIn: id, purpose: of.purpose.kind, expiresAt: signIn.expiresAt };
      const request = requestOfPurpose(of.purpose);
      const event = { ...plainEvent("identity.begun", { actor: isRefusal(person) ? null : person, details }), request };
      await store.transact(async (tx) => {
        await tx.signIns.insert(signIn);
        await appendAudit(tx, event, channels.audit);
      });
      deps.nudge();
      return { url: `${address(signInPaths.landing)}?s=${secret}`, expiresAt: signIn.expiresAt, signIn };
    },

    async landing(linkSecret) {
      const signIn = await store.signIns.byLink(hashOf(linkSecret));
      if (signIn === null) return refused(null, "link", unknownLink());
      const over = checkSignInOpen(signIn, clock.now());
      if (over !== null) return refused(signIn, "link", over);
      const text = await bindPurpose(purposes, signIn).landing();
      return isRefusal(text) ? refused(signIn, "link", text) : text;
    },

    async toSlack(linkSecret, cookie) {
      const signIn = await store.signIns.byLink(hashOf(linkSecret));
      if (signIn === null) return refused(null, "link", unknownLink());
      const isBack = cookie !== null && isSameSecret(signIn.browserHash, hashOf(cookie));
      const browser = isBack ? cookie : newSecret(random);
      const secrets = newSecrets(random);
      const next = step(signIn, { kind: "opened", browserHash: hashOf(browser), secrets }, clock.now());
      if (isRefusal(next)) return refused(signIn, "link", next);
      const to = await providers.slack.begin(secrets, address(signInPaths.slackCallback), {});
      if (isRefusal(to)) return refused(signIn, "slack", to);
      const isStored = await store.transact((tx) => tx.signIns.replace(next, signIn.revision));
      return isStored ? { to, cookie: browser } : refused(signIn, "link", alreadyOpenedRefusal(signIn));
    },

    async backFromSlack(cookie, url) {
      const at = await here(cookie, "slack", "at-slack");
      if (isRefusal(at)) return at;
      const back = { from: providers.slack, url, path: signInPaths.slackCallback, demands: {} };
      const came = await cameBack(at, "slack", back);
      if (isRefusal(came)) return came;
      const { signIn, proven } = came;
      const wrong = checkAccount(signIn, proven.slack);
      if (wrong !== null) return refused(signIn, "slack", wrong, "ends");
      const secrets = newSecrets(random);
      const { demands } = bindPurpose(purposes, signIn);
      const to = await providers.company.begin(secrets, address(signInPaths.companyCallback), demands);
      if (isRefusal(to)) return refused(signIn, "company", to);
      const next = await move(signIn, { kind: "slack-proven", secrets }, "slack");
      return isRefusal(next) ? next : to;
    },

    async backFromCompany(cookie, url) {
      const at = await here(cookie, "company", "at-provider");
      if (isRefusal(at)) return at;
      const { demands, consent } = bindPurpose(purposes, at.signIn);
      const back = { from: providers.company, url, path: signInPaths.companyCallback, demands };
      const came = await cameBack(at, "company", back);
      if (isRefusal(came)) return came;
      const { signIn, proven } = came;
      const text = await consent(proven);
      if (isRefusal(text)) return refused(signIn, "company", text, "ends");
      const next = await move(signIn, { kind: "subject-proven", proven, formToken: newSecret(random) }, "company");
      return isRefusal(next) ? next : null;
    },

    async consent(cookie) {
      const at = await here(cookie, "agree", "to-confirm");
      if (isRefusal(at)) return at;
      const { proven, formToken } = at.half;
      if (proven === null || formToken === null) return refused(at.signIn, "agree", refuseForgotten(at.signIn));
      const text = await bindPurpose(purposes, at.signIn).consent(proven);
      return isRefusal(text) ? refused(at.signIn, "agree", text, "ends") : { ...text, formToken };
    },

    async agree(cookie, formToken) {
      const at = await here(cookie, "agree", "to-confirm");
      if (isRefusal(at)) return at;
      const { proven } = at.half;
      if (!isSameSecret(at.half.formToken, formToken)) return refused(at.signIn, "agree", otherForm(at.signIn));
      if (proven === null) return refused(at.signIn, "agree", refuseForgotten(at.signIn));
      const next = step(at.signIn, { kind: "agreed" }, clock.now());
      if (isRefusal(next)) return refused(at.signIn, "agree", next);
      const done = await bindPurpose(purposes, at.signIn).finish(next, proven);
      return isRefusal(done) ? refused(at.signIn, "agree", done, "ends") : done;
    },
  };
}

interface CameBack {
  /** The sign-in, with its secrets used up. */
  readonly signIn: SignIn;
  readonly proven: Authentication;
}

interface Back {
  readonly from: IdentityProvider;
  readonly url: URL;
  readonly path: string;
  readonly demands: SignInDemands;
}

function unknownLink(): Refusal {
  return refuse(
    "sign-in-over",
    "This sign-in link is invalid or expired.",
    "For a new one, type in Slack: `/ops login`",
  );
}

function otherBrowser(): Refusal {
  const what = "This sign-in was started in another browser, or this browser blocks cookies.";
  return refuse(
    "sign-in-over",
    what,
    "Use the browser in which you opened the link, or start again in Slack: `/ops login`",
  );
}

function refuseForgotten({ purpose }: SignIn): Refusal {
  const what = "This sign-in was interrupted, and its data was deleted.";
  return refuse("sign-in-over", what, formatNewLinkHint(purpose));
}

function otherState({ purpose }: SignIn): Refusal {
  const what = "This page belongs to another sign-in than the one in this browser.";
  return refuse("sign-in-refused", what, formatNewLinkHint(purpose));
}

function otherIssuer({ purpose }: SignIn, proven: Authentication, from: IdentityProvider): Refusal {
  const what = `The sign-in came from ${proven.issuer} instead of ${from.issuer}.`;
  return refuse("sign-in-refused", what, formatNewLinkHint(purpose));
}

function otherForm({ purpose }: SignIn): Refusal {
  const what = "This form was not sent from the sign-in page in this browser.";
  return refuse(
    "sign-in-refused",
    what,
    `Go back to the sign-in page and press its button. ${formatNewLinkHint(purpose)}`,
  );
}
