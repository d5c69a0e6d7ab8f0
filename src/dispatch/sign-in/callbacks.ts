// The middle steps of a sign-in: the returns from Slack and from the company's provider.

import type { Authentication, IdentityProvider, SignInDemands } from "../../core/ports/identity-provider.ts";
import type { SignIn } from "../../core/records/sign-in.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { checkAccount, isSameSecret } from "../../identity/session.ts";
import {
  addressOf,
  advance,
  type CurrentSignIn,
  currentSignIn,
  type FlowContext,
  signInPaths,
} from "./flow-context.ts";
import { refuseOtherIssuer, refuseOtherState } from "./flow-refusals.ts";
import { bindPurpose } from "./purposes.ts";
import type { Leg } from "./refused.ts";
import { newSecret, newSecrets } from "./secrets.ts";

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

export async function backFromSlack(flow: FlowContext, cookie: string | null, url: URL): Promise<URL | Refusal> {
  const { deps, purposes, refused } = flow;
  const { random, providers } = deps;

  const current = await currentSignIn(flow, cookie, { leg: "slack", state: "at-slack" });
  if (isRefusal(current)) return current;

  const callback = { from: providers.slack, url, path: signInPaths.slackCallback, demands: {} };
  const verified = await verifyCallback(flow, current, "slack", callback);
  if (isRefusal(verified)) return verified;

  const { signIn, proven } = verified;
  const wrong = checkAccount(signIn, proven.slack);
  if (wrong !== null) return refused(signIn, "slack", wrong, "ends");

  const secrets = newSecrets(random);
  const { demands } = bindPurpose(purposes, signIn);
  const to = await providers.company.begin(secrets, addressOf(flow, signInPaths.companyCallback), demands);
  if (isRefusal(to)) return refused(signIn, "company", to);

  const next = await advance(flow, signIn, { kind: "slack-proven", secrets }, "slack");
  return isRefusal(next) ? next : to;
}

export async function backFromCompany(flow: FlowContext, cookie: string | null, url: URL): Promise<null | Refusal> {
  const { deps, purposes, refused } = flow;
  const { random, providers } = deps;

  const current = await currentSignIn(flow, cookie, { leg: "company", state: "at-provider" });
  if (isRefusal(current)) return current;

  const { demands, consent } = bindPurpose(purposes, current.signIn);
  const callback = { from: providers.company, url, path: signInPaths.companyCallback, demands };
  const verified = await verifyCallback(flow, current, "company", callback);
  if (isRefusal(verified)) return verified;

  const { signIn, proven } = verified;
  const text = await consent(proven);
  if (isRefusal(text)) return refused(signIn, "company", text, "ends");

  const next = await advance(flow, signIn, { kind: "subject-proven", proven, formToken: newSecret(random) }, "company");
  return isRefusal(next) ? next : null;
}

/**
 * Verifies a provider's callback. The leg's secrets are used up first, durably, so only one of two identical
 * callbacks goes on, at any replica.
 */
async function verifyCallback(
  flow: FlowContext,
  current: CurrentSignIn,
  leg: Leg,
  callback: ProviderCallback,
): Promise<VerifiedCallback | Refusal> {
  const { refused } = flow;
  const { secrets } = current.half;
  // Reject the response of another sign-in before it can use up this one's secrets.
  if (secrets === null || !isSameSecret(callback.url.searchParams.get("state"), secrets.state))
    return refused(current.signIn, leg, refuseOtherState(current.signIn));

  const signIn = await advance(flow, current.signIn, { kind: "came-back" }, leg);
  if (isRefusal(signIn)) return signIn;

  const proven = await callback.from.finish(callback.url, secrets, addressOf(flow, callback.path), callback.demands);
  if (isRefusal(proven)) return refused(signIn, leg, proven, "ends");
  if (proven.issuer !== callback.from.issuer)
    return refused(signIn, leg, refuseOtherIssuer(signIn, proven, callback.from), "ends");
  return { signIn, proven };
}
