// The browser flow of a sign-in: open the link, sign in at Slack, then at the company's provider, and agree.
// Every refused step is an audit event.
import type { SlackAccount } from "../../core/person.ts";
import type { Authentication, IdentityProvider, SignInDemands } from "../../core/ports/identity-provider.ts";
import { requestOfPurpose, type SignIn, type SignInProgress, type SignInPurpose } from "../../core/records/sign-in.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import {
  advanceSignIn,
  alreadyOpenedRefusal,
  beginSignIn,
  checkAccount,
  checkSignInOpen,
  isSameSecret,
  outOfOrderRefusal,
} from "../../identity/session.ts";
import { formatNewLinkHint } from "../../identity/sign-in-hints.ts";
import { appendAudit } from "../append-audit.ts";
import { plainEvent } from "../audit-events.ts";
import type { SignInDeps } from "./deps.ts";
import { bindPurpose, type ConsentText, type PageText, type Purposes } from "./purposes.ts";
import { createRefusalRecorder, type Leg } from "./refused.ts";
import { hashOf, newSecret, newSecrets } from "./secrets.ts";

/** These paths are fixed. Each provider has its own registered redirect URI, against mix-up attacks (RFC 9700 section 4.4). */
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
  /** Handles the opening of the link. It changes nothing, since link scanners open links too. */
  landing(linkSecret: string): Promise<PageText | Refusal>;
  /** Binds the sign-in to this browser, and sends it to Slack. */
  toSlack(linkSecret: string, cookie: string | null): Promise<BrowserRedirect | Refusal>;
  /** Handles the return from Slack, and redirects to the company's provider. */
  backFromSlack(cookie: string | null, callbackUrl: URL): Promise<URL | Refusal>;
  /** Handles the return from the company's provider. The consent page is at `signInPaths.agree`. */
  backFromCompany(cookie: string | null, callbackUrl: URL): Promise<null | Refusal>;
  consent(cookie: string | null): Promise<(ConsentText & { readonly formToken: string }) | Refusal>;
  agree(cookie: string | null, formToken: string | null): Promise<PageText | Refusal>;
}

interface BrowserRedirect {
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
  async function currentSignIn(
    cookie: string | null,
    leg: Leg,
    state: SignIn["state"],
  ): Promise<CurrentSignIn | Refusal> {
    const signIn = cookie === null ? null : await store.signIns.byBrowser(hashOf(cookie));
    if (signIn === null) return refused(null, leg, refuseOtherBrowser());
    const closed = checkSignInOpen(signIn, clock.now());
    if (closed !== null) return refused(signIn, leg, closed);
    if (signIn.state !== state) return refused(signIn, leg, outOfOrderRefusal(signIn));
    const { half } = signIn;
    return half === null ? refused(signIn, leg, refuseForgotten(signIn)) : { signIn, half };
  }

  /**
   * Verifies a provider's callback. The leg's secrets are used up first, durably, so only one of two identical
   * callbacks goes on, at any replica.
   */
  async function verifyCallback(
    current: CurrentSignIn,
    leg: Leg,
    callback: ProviderCallback,
  ): Promise<VerifiedCallback | Refusal> {
    const { secrets } = current.half;
    // Reject the response of another sign-in before it can use up this one's secrets.
    if (secrets === null || !isSameSecret(callback.url.searchParams.get("state"), secrets.state))
      return refused(current.signIn, leg, refuseOtherState(current.signIn));
    const signIn = await advance(current.signIn, { kind: "came-back" }, leg);
    if (isRefusal(signIn)) return signIn;
    const proven = await callback.from.finish(callback.url, secrets, address(callback.path), callback.demands);
    if (isRefusal(proven)) return refused(signIn, leg, proven, "ends");
    if (proven.issuer !== callback.from.issuer)
      return refused(signIn, leg, refuseOtherIssuer(signIn, proven, callback.from), "ends");
    return { signIn, proven };
  }

  async function advance(
    current: SignIn,
    event: Parameters<typeof advanceSignIn>[1],
    leg: Leg,
  ): Promise<SignIn | Refusal> {
    const next = advanceSignIn(current, event, clock.now());
    if (isRefusal(next)) return refused(current, leg, next);
    const isStored = await store.transact((tx) => tx.signIns.replace(next, current.revision));
    return isStored ? next : refused(current, leg, outOfOrderRefusal(current));
  }

  return {
    async begin(input) {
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
      return { url: `${address(signInPaths.landing)}?s=${secret}`, expiresAt: signIn.expiresAt, signIn };
    },

    async landing(linkSecret) {
      const signIn = await store.signIns.byLink(hashOf(linkSecret));
      if (signIn === null) return refused(null, "link", refuseUnknownLink());
      const closed = checkSignInOpen(signIn, clock.now());
      if (closed !== null) return refused(signIn, "link", closed);
      const text = await bindPurpose(purposes, signIn).landing();
      return isRefusal(text) ? refused(signIn, "link", text) : text;
    },

    async toSlack(linkSecret, cookie) {
      const signIn = await store.signIns.byLink(hashOf(linkSecret));
      if (signIn === null) return refused(null, "link", refuseUnknownLink());
      const isSameBrowser = cookie !== null && isSameSecret(signIn.browserHash, hashOf(cookie));
      const browser = isSameBrowser ? cookie : newSecret(random);
      const secrets = newSecrets(random);
      const next = advanceSignIn(signIn, { kind: "opened", browserHash: hashOf(browser), secrets }, clock.now());
      if (isRefusal(next)) return refused(signIn, "link", next);
      const to = await providers.slack.begin(secrets, address(signInPaths.slackCallback), {});
      if (isRefusal(to)) return refused(signIn, "slack", to);
      const isStored = await store.transact((tx) => tx.signIns.replace(next, signIn.revision));
      return isStored ? { to, cookie: browser } : refused(signIn, "link", alreadyOpenedRefusal(signIn));
    },

    async backFromSlack(cookie, url) {
      const current = await currentSignIn(cookie, "slack", "at-slack");
      if (isRefusal(current)) return current;
      const callback = { from: providers.slack, url, path: signInPaths.slackCallback, demands: {} };
      const verified = await verifyCallback(current, "slack", callback);
      if (isRefusal(verified)) return verified;
      const { signIn, proven } = verified;
      const wrong = checkAccount(signIn, proven.slack);
      if (wrong !== null) return refused(signIn, "slack", wrong, "ends");
      const secrets = newSecrets(random);
      const { demands } = bindPurpose(purposes, signIn);
      const to = await providers.company.begin(secrets, address(signInPaths.companyCallback), demands);
      if (isRefusal(to)) return refused(signIn, "company", to);
      const next = await advance(signIn, { kind: "slack-proven", secrets }, "slack");
      return isRefusal(next) ? next : to;
    },

    async backFromCompany(cookie, url) {
      const current = await currentSignIn(cookie, "company", "at-provider");
      if (isRefusal(current)) return current;
      const { demands, consent } = bindPurpose(purposes, current.signIn);
      const callback = { from: providers.company, url, path: signInPaths.companyCallback, demands };
      const verified = await verifyCallback(current, "company", callback);
      if (isRefusal(verified)) return verified;
      const { signIn, proven } = verified;
      const text = await consent(proven);
      if (isRefusal(text)) return refused(signIn, "company", text, "ends");
      const next = await advance(signIn, { kind: "subject-proven", proven, formToken: newSecret(random) }, "company");
      return isRefusal(next) ? next : null;
    },

    async consent(cookie) {
      const current = await currentSignIn(cookie, "agree", "to-confirm");
      if (isRefusal(current)) return current;
      const { proven, formToken } = current.half;
      if (proven === null || formToken === null)
        return refused(current.signIn, "agree", refuseForgotten(current.signIn));
      const text = await bindPurpose(purposes, current.signIn).consent(proven);
      return isRefusal(text) ? refused(current.signIn, "agree", text, "ends") : { ...text, formToken };
    },

    async agree(cookie, formToken) {
      const current = await currentSignIn(cookie, "agree", "to-confirm");
      if (isRefusal(current)) return current;
      const { proven } = current.half;
      if (!isSameSecret(current.half.formToken, formToken))
        return refused(current.signIn, "agree", refuseOtherForm(current.signIn));
      if (proven === null) return refused(current.signIn, "agree", refuseForgotten(current.signIn));
      const next = advanceSignIn(current.signIn, { kind: "agreed" }, clock.now());
      if (isRefusal(next)) return refused(current.signIn, "agree", next);
      const done = await bindPurpose(purposes, current.signIn).finish(next, proven);
      return isRefusal(done) ? refused(current.signIn, "agree", done, "ends") : done;
    },
  };
}

interface VerifiedCallback {
  /** The sign-in, with its secrets used up. */
  readonly signIn: SignIn;
  readonly proven: Authentication;
}

interface ProviderCallback {
  readonly from: IdentityProvider;
  readonly url: URL;
  readonly path: string;
  readonly demands: SignInDemands;
}

function refuseUnknownLink(): Refusal {
  return refuse(
    "sign-in-over",
    "This sign-in link is invalid or expired.",
    "For a new one, type in Slack: `/ops login`",
  );
}

function refuseOtherBrowser(): Refusal {
  const message = "This sign-in was started in another browser, or this browser blocks cookies.";
  return refuse(
    "sign-in-over",
    message,
    "Use the browser in which you opened the link, or start again in Slack: `/ops login`",
  );
}

function refuseForgotten({ purpose }: SignIn): Refusal {
  const message = "This sign-in was interrupted, and its data was deleted.";
  return refuse("sign-in-over", message, formatNewLinkHint(purpose));
}

function refuseOtherState({ purpose }: SignIn): Refusal {
  const message = "This page belongs to another sign-in than the one in this browser.";
  return refuse("sign-in-refused", message, formatNewLinkHint(purpose));
}

function refuseOtherIssuer({ purpose }: SignIn, proven: Authentication, from: IdentityProvider): Refusal {
  const message = `The sign-in came from ${proven.issuer} instead of ${from.issuer}.`;
  return refuse("sign-in-refused", message, formatNewLinkHint(purpose));
}

function refuseOtherForm({ purpose }: SignIn): Refusal {
  const message = "This form was not sent from the sign-in page in this browser.";
  return refuse(
    "sign-in-refused",
    message,
    `Go back to the sign-in page and press its button. ${formatNewLinkHint(purpose)}`,
  );
}
