// A passkey in software, which answers WebAuthn's calls as a browser would. The browser tier uses Chromium's.

import {
  createHash,
  createPrivateKey,
  generateKeyPairSync,
  type JsonWebKeyInput,
  randomBytes,
  sign,
} from "node:crypto";
import type { Credential } from "../../src/core/ports/webauthn.ts";
import type { Assertion } from "../../src/core/records/passkey.ts";

const flags = { present: 0x01, verified: 0x04, hasCredential: 0x40 };

const sha256 = (data: string | Buffer): Buffer => createHash("sha256").update(data).digest();
const hex = (digits: string): Buffer => Buffer.from(digits, "hex");

interface Ceremony {
  /** The page that asks. Default: the one for which the key was made. */
  readonly origin?: string;
  /** False: the person was present, but gave no PIN or fingerprint. */
  readonly isVerified?: boolean;
}

export type Authenticator = ReturnType<typeof makeAuthenticator>;

export interface SavedKey {
  readonly id: string;
  readonly jwk: JsonWebKeyInput["key"];
}

export function makeAuthenticator(home: string, saved?: SavedKey) {
  const privateKey = saved
    ? createPrivateKey({ key: saved.jwk, format: "jwk" })
    : generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
  const { x = "", y = "" } = privateKey.export({ format: "jwk" });
  // CBOR of a COSE key: type EC2, algorithm ES256, curve P-256, x and y.
  const cose = Buffer.concat([
    hex("a5010203262001215820"),
    Buffer.from(x, "base64url"),
    hex("225820"),
    Buffer.from(y, "base64url"),
  ]);
  const rawId = saved ? Buffer.from(saved.id, "base64url") : randomBytes(16);
  const id = rawId.toString("base64url");
  const credential: Credential = { id, publicKey: cose.toString("base64url"), origin: home };

  function begin(type: string, challenge: string, { origin = home, isVerified = true }: Ceremony, more = 0) {
    const clientData = Buffer.from(JSON.stringify({ type, challenge, origin, crossOrigin: false }));
    const bits = flags.present | (isVerified ? flags.verified : 0) | more;
    const head = Buffer.concat([sha256(new URL(origin).hostname), Buffer.from([bits]), Buffer.alloc(4)]);
    return { clientData, head };
  }

  return {
    credential,

    /** What the page posts after `navigator.credentials.create`. */
    create(challenge: string, ceremony: Ceremony = {}) {
      const { clientData, head } = begin("webauthn.create", challenge, ceremony, flags.hasCredential);
      const data = Buffer.concat([head, Buffer.alloc(16), Buffer.from([0, rawId.length]), rawId, cose]);
      // CBOR of { fmt: "none", attStmt: {}, authData }.
      const prefix = hex("a363666d74646e6f6e656761747453746d74a068617574684461746158");
      const attestationObject = Buffer.concat([prefix, Buffer.from([data.length]), data]).toString("base64url");
      return { id, response: { clientDataJSON: clientData.toString("base64url"), attestationObject } };
    },

    /** What the page posts after `navigator.credentials.get`. */
    get(challenge: string, ceremony: Ceremony = {}): Assertion {
      const { clientData, head } = begin("webauthn.get", challenge, ceremony);
      const signature = sign("sha256", Buffer.concat([head, sha256(clientData)]), privateKey);
      return {
        key: id,
        authenticatorData: head.toString("base64url"),
        clientDataJSON: clientData.toString("base64url"),
        signature: signature.toString("base64url"),
      };
    },
  };
}
