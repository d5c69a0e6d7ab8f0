// Validates an ID token beyond the SDK's checks, and extracts the claims and groups to store. Pure.
// Groups that can't be read fail the sign-in, because a missing group might be one that restricts.
import { createHash } from "node:crypto";
import { type JsonObject, textAt } from "../../core/json/json.ts";
import type { SigningAlgorithm } from "./settings.ts";

/** A sign-in takes seconds, so a token that was issued much earlier was meant for something else. */
const maxTokenAgeMs = 600_000;

export interface IdTokenFacts {
  readonly claims: JsonObject;
  readonly clientId: string;
  readonly algorithm: SigningAlgorithm;
  readonly accessToken: string;
  readonly now: number;
  readonly skewMs: number;
}

/**
 * Returns null, or a problem that completes "Example Corp sign-in sent an ID token …". The SDK has already checked the
 * signature, `iss`, `aud`, `exp`, `nbf` and `nonce`. Sources: OpenID Connect Core 1.0, sections 2, 3.1.3.6 and 3.1.3.7.
 */
export function idTokenProblem(facts: IdTokenFacts): string | null {
  const { claims, clientId, now, skewMs } = facts;
  const { sub, azp, iat, exp } = claims;
  // Section 2: at most 255 ASCII characters.
  if (typeof sub !== "string" || !/^[\x20-\x7e]{1,255}$/.test(sub) || sub.trim() === "") {
    return `whose "sub" names nobody`;
  }
  if (azp !== undefined && azp !== clientId) return `whose "azp" is another client`;
  if (typeof exp !== "number" || typeof iat !== "number") return `without usable "exp" and "iat"`;
  if (exp * 1000 <= now - skewMs) return `whose "exp" is over`;
  if (iat * 1000 > now + skewMs) return `whose "iat" lies in the future`;
  if (iat * 1000 < now - maxTokenAgeMs - skewMs) return `whose "iat" is too long ago`;
  return atHashProblem(facts);
}

/** `at_hash` is optional in the code flow, but must be right if it is present. */
function atHashProblem({ claims, algorithm, accessToken }: IdTokenFacts): string | null {
  const { at_hash: actual } = claims;
  if (actual === undefined) return null;
  // Ed25519 hashes with SHA-512 (RFC 8032, section 5.1). The other three algorithms use SHA-256.
  const digest = createHash(algorithm === "EdDSA" ? "sha512" : "sha256")
    .update(accessToken, "ascii")
    .digest();
  const expected = digest.subarray(0, digest.length / 2).toString("base64url");
  return actual === expected ? null : `whose "at_hash" is not that of the access token`;
}

export type ExtractedClaims =
  | { readonly kind: "kept"; readonly claims: Readonly<Record<string, string>>; readonly groups: readonly string[] }
  | { readonly kind: "problem"; readonly message: string };

interface WantedClaims {
  readonly claims: readonly string[];
  readonly groupsClaim: string | null;
}

const maxGroups = 2_000;
const maxClaimLength = 512;

/** The named claims as text, and the groups. Fails closed: a group that cannot be read might be one that restricts. */
export function extractClaims(claims: JsonObject, wanted: WantedClaims): ExtractedClaims {
  const texts: Record<string, string> = {};
  for (const name of wanted.claims) {
    const value = Object.hasOwn(claims, name) ? claims[name] : undefined;
    if (value === undefined || value === null) continue;
    if (typeof value === "object" || String(value).length > maxClaimLength)
      return problem(`whose "${name}" is not a short text`);
    texts[name] = String(value);
  }
  if (wanted.groupsClaim === null) return { kind: "kept", claims: texts, groups: [] };
  const groups = extractGroups(claims, wanted.groupsClaim);
  return typeof groups === "string" ? problem(groups) : { kind: "kept", claims: texts, groups };
}

const problem = (message: string): ExtractedClaims => ({ kind: "problem", message });

function extractGroups(claims: JsonObject, name: string): readonly string[] | string {
  const value = Object.hasOwn(claims, name) ? claims[name] : undefined;
  if (value === undefined || value === null) {
    // OpenID Connect Core 1.0, section 5.6.2: the claim is distributed. Microsoft Entra ID does that from 200 groups
    // on.
    const distributed = claims._claim_names;
    const isDistributed = typeof distributed === "object" && distributed !== null && Object.hasOwn(distributed, name);
    return isDistributed || claims.hasgroups === true ? `that leaves out "${name}": there are too many for it` : [];
  }
  const list = typeof value === "string" ? [value] : value;
  if (!Array.isArray(list) || list.length > maxGroups) return `whose "${name}" is not a list of groups`;
  const isGroup = (group: unknown): group is string =>
    typeof group === "string" && group !== "" && group.length <= maxClaimLength;
  return list.every(isGroup) ? [...new Set(list)] : `whose "${name}" is not a list of groups`;
}

/** For display only. */
export function displayName(claims: JsonObject): string {
  const names = [textAt(claims, "name"), textAt(claims, "preferred_username"), textAt(claims, "sub")];
  return (names.find((name) => name.trim() !== "") ?? "").slice(0, 200);
}
