// The port that verifies what a browser's WebAuthn calls returned. Both checks demand user verification.

import type { Json } from "../json/json.ts";
import type { Assertion, Passkey } from "../records/passkey.ts";

export type Credential = Pick<Passkey, "id" | "publicKey" | "origin">;

export interface WebAuthn {
  /** `response` is the JSON of `navigator.credentials.create`. Null for anything that is not exactly right. */
  verifyCreation(
    response: Json,
    expected: { readonly challenge: string; readonly origin: string },
  ): Promise<Credential | null>;
  /** It asks no server and no clock, so an auditor gets the same result years later. */
  isSignedBy(key: Credential, assertion: Assertion, challenge: string): Promise<boolean>;
}
