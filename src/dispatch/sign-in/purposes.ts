// Defines the purposes of a sign-in: what each demands, what the person agrees to, and what happens at the end.
import type { Download } from "../../core/http/route.ts";
import type { Authentication, SignInDemands } from "../../core/ports/identity-provider.ts";
import type { SignIn, SignInPurpose } from "../../core/records/sign-in.ts";
import type { Refusal } from "../../core/refusal.ts";

/** A page in plain text. The web server escapes it. */
export interface PageText {
  readonly title: string;
  readonly lines: readonly string[];
  /** Shown whole, on this page and never again. */
  readonly file?: { readonly name: string; readonly text: string };
  /** For the last page: sent in its place. */
  readonly download?: Download;
  /** For the last page: where the person goes on. */
  readonly action?: { readonly kind: "link"; readonly href: string; readonly label: string };
}

export interface ConsentText extends PageText {
  readonly button: string;
}

/**
 * The part of a sign-in that depends on its purpose. When `consent` is called, the browser has proven the Slack account
 * that typed the command, and then `proven` at the company's provider.
 */
export interface Purpose<P extends SignInPurpose> {
  /** The first page, which explains the link before anybody has signed in. Changes nothing. */
  landing(signIn: SignIn, purpose: P): Promise<PageText | Refusal>;
  /** Sent to the company's provider. The adapter checks the response against them. */
  demands(purpose: P): SignInDemands;
  /** Returns the text that the person reads before agreeing, or a refusal. Changes nothing. */
  consent(signIn: SignIn, purpose: P, proven: Authentication): Promise<ConsentText | Refusal>;
  /**
   * The person agreed. `next` is the finished sign-in: it is stored by compare-and-set in the same transaction as the effect and
   * its record, so that both happen once or not at all.
   */
  finish(input: {
    readonly signIn: SignIn;
    readonly next: SignIn;
    readonly purpose: P;
    readonly proven: Authentication;
  }): Promise<PageText | Refusal>;
}

/** The compiler requires an entry for every kind of `SignInPurpose`. */
export type Purposes = {
  readonly [K in SignInPurpose["kind"]]: Purpose<Extract<SignInPurpose, { readonly kind: K }>>;
};

/** Binds a sign-in to the handlers of its purpose, so that callers need not tell purposes apart. */
export function bindPurpose(purposes: Purposes, signIn: SignIn): BoundPurpose {
  const { purpose } = signIn;
  switch (purpose.kind) {
    case "link":
      return bindHandlers(purposes.link, purpose, signIn);
    case "vote":
      return bindHandlers(purposes.vote, purpose, signIn);
    case "hand-over":
      return bindHandlers(purposes["hand-over"], purpose, signIn);
    case "recording":
      return bindHandlers(purposes.recording, purpose, signIn);
    case "enrolment":
      return bindHandlers(purposes.enrolment, purpose, signIn);
  }
}

export interface BoundPurpose {
  landing(): Promise<PageText | Refusal>;
  readonly demands: SignInDemands;
  consent(proven: Authentication): Promise<ConsentText | Refusal>;
  finish(next: SignIn, proven: Authentication): Promise<PageText | Refusal>;
}

function bindHandlers<P extends SignInPurpose>(handlers: Purpose<P>, purpose: P, signIn: SignIn): BoundPurpose {
  return {
    landing: () => handlers.landing(signIn, purpose),
    demands: handlers.demands(purpose),
    consent: (proven) => handlers.consent(signIn, purpose, proven),
    finish: (next, proven) => handlers.finish({ signIn, next, purpose, proven }),
  };
}
