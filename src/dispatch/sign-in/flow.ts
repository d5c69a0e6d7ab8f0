// The browser flow of a sign-in: open the link, sign in at Slack, then at the company's provider, and agree.
// Every refused step is an audit event.

import type { Refusal } from "../../core/refusal.ts";
import { agree, type ConsentForm, consent } from "./agree.ts";
import { backFromCompany, backFromSlack } from "./callbacks.ts";
import type { SignInDeps } from "./deps.ts";
import type { FlowContext } from "./flow-context.ts";
import { type BeginInput, type Begun, type BrowserRedirect, begin, landing, toSlack } from "./open-link.ts";
import type { PageText, Purposes } from "./purposes.ts";
import { createRefusalRecorder } from "./refused.ts";

export interface SignInFlow {
  /** Starts and records a sign-in. Show the returned address only to that person. */
  begin(input: BeginInput): Promise<Begun>;
  /** Handles the opening of the link. It changes nothing, since link scanners open links too. */
  landing(linkSecret: string): Promise<PageText | Refusal>;
  /** Binds the sign-in to this browser, and sends it to Slack. */
  toSlack(linkSecret: string, cookie: string | null): Promise<BrowserRedirect | Refusal>;
  /** Handles the return from Slack, and redirects to the company's provider. */
  backFromSlack(cookie: string | null, callbackUrl: URL): Promise<URL | Refusal>;
  /** Handles the return from the company's provider. The consent page is at `signInPaths.agree`. */
  backFromCompany(cookie: string | null, callbackUrl: URL): Promise<null | Refusal>;
  consent(cookie: string | null): Promise<ConsentForm | Refusal>;
  agree(cookie: string | null, formToken: string | null): Promise<PageText | Refusal>;
}

export function signInFlow(deps: SignInDeps, purposes: Purposes): SignInFlow {
  const flow: FlowContext = { deps, purposes, refused: createRefusalRecorder(deps) };
  return {
    begin: (input) => begin(flow, input),
    landing: (linkSecret) => landing(flow, linkSecret),
    toSlack: (linkSecret, cookie) => toSlack(flow, linkSecret, cookie),
    backFromSlack: (cookie, url) => backFromSlack(flow, cookie, url),
    backFromCompany: (cookie, url) => backFromCompany(flow, cookie, url),
    consent: (cookie) => consent(flow, cookie),
    agree: (cookie, formToken) => agree(flow, cookie, formToken),
  };
}
