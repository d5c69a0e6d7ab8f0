// Derives the two Ed25519 keys that sign statements: one for approvals, and one for all other outcomes.
// A signature by the approval key alone therefore never confirms a denial.
import { createPrivateKey, createPublicKey, hkdfSync, type KeyObject } from "node:crypto";
import { CompactSign } from "jose/jws/compact/sign";
import { canonicalJson, digestOf } from "../../../core/json/digest.ts";
import type { JsonObject } from "../../../core/json/json.ts";
import type { Statements } from "../../../core/ports/statements.ts";

export type Purpose = "approval" | "refusal";

/** `typ` in the header (RFC 8725, section 3.11). */
export const headerType = (purpose: Purpose): string => `countersign-${purpose}+jwt`;

export const keyPaths = { approval: "/approvals/jwks.json", refusal: "/approvals/refusal-jwks.json" } as const;

export interface StatementKeys extends Pick<Statements, "sign"> {
  /** RFC 7517, section 5. */
  jwks(purpose: Purpose): JsonObject;
}

/**
 * The same secret gives the same keys.
 * A key file of their own would differ between replicas until somebody copied it.
 */
export function statementKeys(secret: Uint8Array): StatementKeys {
  const keys = { approval: deriveKey(secret, "approval"), refusal: deriveKey(secret, "refusal") };
  return {
    jwks: (purpose) => ({ keys: [keys[purpose].jwk] }),
    sign(claims) {
      const purpose = claims.decision === "approved" ? "approval" : "refusal";
      const { privateKey, jwk } = keys[purpose];
      return new CompactSign(Buffer.from(canonicalJson(claims)))
        .setProtectedHeader({ alg: "EdDSA", typ: headerType(purpose), kid: jwk.kid })
        .sign(privateKey);
    },
  };
}

/** The PKCS #8 prefix of an Ed25519 key, which its 32 bytes follow (RFC 8410, section 7). */
const pkcs8 = Buffer.from("302e020100300506032b657004220420", "hex");

function deriveKey(secret: Uint8Array, purpose: Purpose) {
  const seed = Buffer.from(hkdfSync("sha256", secret, "", `countersign statement key: ${purpose}`, 32));
  const privateKey: KeyObject = createPrivateKey({ key: Buffer.concat([pkcs8, seed]), format: "der", type: "pkcs8" });
  const key = { kty: "OKP", crv: "Ed25519", x: createPublicKey(privateKey).export({ format: "jwk" }).x ?? "" };
  return { privateKey, jwk: { ...key, kid: `${purpose}-${digestOf(key).slice(-16)}`, alg: "EdDSA", use: "sig" } };
}
