// Implements the WebAuthn port with @simplewebauthn/server, which is loaded at its first use.

import type { RegistrationResponseJSON } from "@simplewebauthn/server";
import { textAt } from "../../core/json/json.ts";
import type { WebAuthn } from "../../core/ports/webauthn.ts";
import { passkeyAlgorithms } from "../../core/records/passkey.ts";

const library = (): Promise<typeof import("@simplewebauthn/server")> => import("@simplewebauthn/server");

export const webAuthn: WebAuthn = {
  async verifyCreation(response, { challenge, origin }) {
    const { verifyRegistrationResponse } = await library();
    const { decodeAttestationObject, isoCBOR } = await import("@simplewebauthn/server/helpers");
    const id = textAt(response, "id");

    try {
      // Approvers vouch for a key, and no vendor does. To check an attestation, the library would fetch the revocation
      // lists that its certificates name, so it gets none.
      const sent = decodeAttestationObject(bytesOf(textAt(response, "response", "attestationObject")));
      const unattested = new Map<string, string | Uint8Array | Map<string, string>>([
        ["fmt", "none"],
        ["attStmt", new Map()],
        ["authData", sent.get("authData")],
      ]);
      const created: RegistrationResponseJSON = {
        id,
        rawId: id,
        type: "public-key",
        clientExtensionResults: {},
        response: {
          clientDataJSON: textAt(response, "response", "clientDataJSON"),
          attestationObject: Buffer.from(isoCBOR.encode(unattested)).toString("base64url"),
        },
      };

      const { registrationInfo } = await verifyRegistrationResponse({
        response: created,
        expectedChallenge: challenge,
        expectedOrigin: origin,
        expectedRPID: new URL(origin).hostname,
        requireUserVerification: true,
        supportedAlgorithmIDs: [...passkeyAlgorithms],
      });
      if (registrationInfo === undefined) return null;

      const { credential } = registrationInfo;
      return { id: credential.id, publicKey: Buffer.from(credential.publicKey).toString("base64url"), origin };
    } catch {
      // The library throws for each check that fails.
      return null;
    }
  },

  async isSignedBy({ id, publicKey, origin }, { key, authenticatorData, clientDataJSON, signature }, challenge) {
    if (key !== id) return false;
    const { verifyAuthenticationResponse } = await library();
    const response = { authenticatorData, clientDataJSON, signature };

    try {
      const { verified } = await verifyAuthenticationResponse({
        response: { id, rawId: id, type: "public-key", clientExtensionResults: {}, response },
        // Synced passkeys count no signatures. A nonce in each challenge prevents a replay instead.
        credential: { id, publicKey: bytesOf(publicKey), counter: 0 },
        expectedChallenge: challenge,
        expectedOrigin: origin,
        expectedRPID: new URL(origin).hostname,
        requireUserVerification: true,
      });
      return verified;
    } catch {
      return false;
    }
  },
};

function bytesOf(base64url: string): Uint8Array<ArrayBuffer> {
  return new Uint8Array(Buffer.from(base64url, "base64url"));
}
