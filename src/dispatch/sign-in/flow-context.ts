// What the steps of a sign-in's browser flow share: their addresses, and reading and advancing the stored sign-in.

import type { SignIn, SignInProgress } from "../../core/records/sign-in.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { advanceSignIn, checkSignInOpen, outOfOrderRefusal } from "../../identity/session.ts";
import type { SignInDeps } from "./deps.ts";
import { refuseForgotten, refuseOtherBrowser } from "./flow-refusals.ts";
import type { Purposes } from "./purposes.ts";
import type { Leg, RecordRefusal } from "./refused.ts";
import { hashOf } from "./secrets.ts";

/** These paths are fixed. Each provider has its own registered redirect URI, against mix-up attacks (RFC 9700 section 4.4). */
export const signInPaths = {
  landing: "/login",
  slack: "/login/slack",
  slackCallback: "/login/slack/callback",
  companyCallback: "/login/provider/callback",
  agree: "/login/agree",
} as const;

export interface FlowContext {
  readonly deps: SignInDeps;
  readonly purposes: Purposes;
  readonly refused: RecordRefusal;
}

export interface CurrentSignIn {
  readonly signIn: SignIn;
  readonly half: SignInProgress;
}

export const addressOf = ({ deps }: FlowContext, path: string): string => `${deps.config.baseUrl}${path}`;

/** Returns this browser's sign-in, if it is in the state that this leg expects. */
export async function currentSignIn(
  { deps: { store, clock }, refused }: FlowContext,
  cookie: string | null,
  { leg, state }: { readonly leg: Leg; readonly state: SignIn["state"] },
): Promise<CurrentSignIn | Refusal> {
  const signIn = cookie === null ? null : await store.signIns.byBrowser(hashOf(cookie));
  if (signIn === null) return refused(null, leg, refuseOtherBrowser());

  const closed = checkSignInOpen(signIn, clock.now());
  if (closed !== null) return refused(signIn, leg, closed);
  if (signIn.state !== state) return refused(signIn, leg, outOfOrderRefusal(signIn));

  const { half } = signIn;
  return half === null ? refused(signIn, leg, refuseForgotten(signIn)) : { signIn, half };
}

export async function advance(
  { deps: { store, clock }, refused }: FlowContext,
  current: SignIn,
  event: Parameters<typeof advanceSignIn>[1],
  leg: Leg,
): Promise<SignIn | Refusal> {
  const next = advanceSignIn(current, event, clock.now());
  if (isRefusal(next)) return refused(current, leg, next);

  const isStored = await store.transact((tx) => tx.signIns.replace(next, current.revision));
  return isStored ? next : refused(current, leg, outOfOrderRefusal(current));
}
