// Types for a passkey and for what it signs, and the challenge that ties a signature to its statement.

import { hash } from "node:crypto";
import type { RequestId } from "../ids.ts";
import { canonicalJson, type Digest } from "../json/digest.ts";
import type { JsonObject } from "../json/json.ts";
import type { PersonRef } from "../person.ts";

/** A key that approvers have enrolled. A removed one is kept, so that nothing can bring it back unnoticed. */
export interface Passkey {
  /** WebAuthn's credential id, in base64url. */
  readonly id: string;
  /** A COSE key, in base64url. */
  readonly publicKey: string;
  /** The `web.baseUrl` at which it was made. It signs nowhere else. */
  readonly origin: string;
  readonly owner: PersonRef;
  /** The request that approved it. */
  readonly request: RequestId;
  readonly enrolledAt: number;
  readonly removedAt: number | null;
  /** The store was restored, and nobody has accepted that yet. */
  readonly isHeld?: true;
}

/** ES256, EdDSA and RS256, by their numbers in COSE. */
export const passkeyAlgorithms: readonly number[] = [-7, -8, -257];

/** What a passkey signs. Each `nonce` comes from the bot, and is used once. */
export type SignedStatement = SignedVote | SignedAction | SignedEntry;

export type SignedVote = {
  readonly kind: "vote";
  readonly request: RequestId;
  readonly version: number;
  readonly digest: Digest;
  readonly choice: "approve" | "deny";
  readonly userId: string;
  readonly nonce: string;
};

/** `digest` is that of a `WebAction`. */
type SignedAction = {
  readonly kind: "action";
  readonly digest: Digest;
  readonly userId: string;
  readonly nonce: string;
};

/** It opens the web page, and does nothing else. */
type SignedEntry = { readonly kind: "entry"; readonly nonce: string };

/** WebAuthn's assertion, each part in base64url. With the public key, anybody can check it. */
export type Assertion = {
  /** The credential id. */
  readonly key: string;
  readonly authenticatorData: string;
  readonly clientDataJSON: string;
  readonly signature: string;
};

/** An assertion that was verified for this statement. */
export type PasskeyProof = Assertion & { readonly statement: SignedStatement };

/** WebAuthn's challenge: the SHA-256 of the statement's canonical JSON, in base64url. */
export function challengeOf(statement: SignedStatement): string {
  return hash("sha256", canonicalJson(statement), "base64url");
}

/** The first 128 bits of the public key's SHA-256, in groups for people to compare. */
export function fingerprintOf({ publicKey }: Pick<Passkey, "publicKey">): string {
  const digits = hash("sha256", Buffer.from(publicKey, "base64url"), "hex").slice(0, 32);
  return digits.replace(/.{4}(?=.)/g, "$& ");
}

export function isUsableAt(key: Passkey, origin: string): boolean {
  return key.removedAt === null && key.isHeld !== true && key.origin === origin;
}

/** The details of the audit event `passkey.removed`. */
export function removalDetails(key: Passkey, why: string | null): JsonObject {
  return { key: key.id, fingerprint: fingerprintOf(key), userId: key.owner.userId, why };
}
