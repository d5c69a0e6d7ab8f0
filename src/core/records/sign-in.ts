// Types for a sign-in in progress (one browser, two providers, one purpose) and the account link it creates.

import type { RequestId } from "../ids.ts";
import type { Digest } from "../json/digest.ts";
import type { Link, SlackAccount } from "../person.ts";
import type { StepUp } from "../policy/policy.ts";
import type { Authentication, SignInSecrets } from "../ports/identity-provider.ts";
import type { VoteInput } from "../ports/surface.ts";

/**
 * The purpose of a sign-in. All purposes share one browser flow: Slack proves the account, then the company's provider
 * proves the subject. They differ in their demands and their final step. A new one needs an entry in
 * `dispatch/sign-in/purposes.ts`, which the compiler enforces.
 */
export type SignInPurpose =
  | { readonly kind: "link" }
  | VotePurpose
  /** The kubeconfig of a token grant, for its holder, once. */
  | HandOverPurpose
  | RecordingPurpose
  | EnrolmentPurpose;

/** An approval that needs its own fresh sign-in, with everything that the sign-in is bound to. */
export interface VotePurpose {
  readonly kind: "vote";
  /**
   * The vote as submitted in Slack, to be passed to `vote` again. It names the request, its version and the form's
   * token.
   */
  readonly input: VoteInput;
  readonly digest: Digest;
  /** Shown in Slack and on each page. A person who sees two different codes was led to somebody else's sign-in. */
  readonly matchCode: string;
  readonly demands: StepUp;
}

export interface HandOverPurpose {
  readonly kind: "hand-over";
  readonly grant: RequestId;
}

/** The download of a shell's recording, once. */
export interface RecordingPurpose {
  readonly kind: "recording";
  readonly shell: string;
  readonly grant: RequestId;
}

/** It leads to the page that makes a passkey. */
export interface EnrolmentPurpose {
  readonly kind: "enrolment";
  /** The address of the web page. */
  readonly origin: string;
  readonly reason: string | null;
}

/** The request, or grant, that it is about; a grant's id is its request's. */
export function requestOfPurpose(purpose: SignInPurpose): RequestId | null {
  switch (purpose.kind) {
    case "link":
    case "enrolment":
      return null;
    case "vote":
      return purpose.input.request;
    case "hand-over":
    case "recording":
      return purpose.grant;
  }
}

const signInStates = [
  "begun", // the link was given in Slack, no browser has it yet
  "at-slack", // bound to a browser, which is proving the Slack account
  "at-provider", // Slack proven; the browser is proving the subject
  "to-confirm", // both proven; the person has to agree
  "finished", // done: nothing more can be done with it
  "refused", // a proof was not what it must be
] as const;
type SignInState = (typeof signInStates)[number];

/** The state held between two pages. It is encrypted at rest, and erased when the sign-in ends. */
export interface SignInProgress {
  /** The secrets of the current provider visit. They are removed before use, so that they are used once. */
  readonly secrets: SignInSecrets | null;
  readonly proven: Authentication | null;
  /** The token in the consent page's form. */
  readonly formToken: string | null;
}

/** A stored sign-in. Its unencrypted part has hashes of the browser's secrets, and nothing that a provider said. */
export interface SignIn {
  readonly id: string;
  readonly purpose: SignInPurpose;
  /** The account of the person who typed the command. */
  readonly account: SlackAccount;
  /** For display only. */
  readonly name: string;
  readonly state: SignInState;
  /** SHA-256 in hex of the secret in the link. */
  readonly linkHash: string;
  /** SHA-256 in hex of the secret in the browser's cookie. null until a browser has opened the link. */
  readonly browserHash: string | null;
  /** null before a browser has opened the link, and after the sign-in has ended. */
  readonly half: SignInProgress | null;
  readonly createdAt: number;
  readonly expiresAt: number;
  /** Incremented by every change, for compare-and-set. */
  readonly revision: number;
}

/**
 * A link between a Slack account and its subject. Ended links are kept, so that one human's accounts can be recognized.
 */
export interface AccountLink {
  readonly id: string;
  readonly account: SlackAccount;
  readonly link: Link;
  readonly endedAt: number | null;
  /** Incremented by every change, for compare-and-set. */
  readonly revision: number;
}
