// Requests a sign-in strength (`acr`, `amr`) and reads it from the ID token; providers differ in both. Pure.
import type { JsonObject } from "../../core/json/json.ts";
import type { StepUp } from "../../core/policy/policy.ts";

/**
 * Entra ID has authentication contexts, c1 to c99, in place of `acr_values`: learn.microsoft.com, "Developer guide to Conditional
 * Access authentication context", section "Integration steps".
 */
const authenticationContext = /^c[1-9]\d?$/i;

/**
 * Sets `max_age`, `acr_values` and `claims` (OpenID Connect Core 1.0, sections 3.1.2.1 and 5.5). Each provider ignores
 * those that it does not know.
 */
export function strengthParameters({ maxAgeMs, acr }: StepUp): Readonly<Record<string, string>> {
  const contexts = acr.filter((value) => authenticationContext.test(value)).map((value) => value.toLowerCase());
  const acrs = contexts.length === 1 ? { value: contexts[0] } : { values: contexts };
  const idToken = {
    // Google sends `auth_time` only if it is requested: developers.google.com/identity/siwg/security-bundle, section "auth_time".
    auth_time: { essential: true },
    ...(contexts.length === 0 ? {} : { acrs: { essential: true, ...acrs } }),
  };
  return {
    max_age: String(Math.floor(maxAgeMs / 1000)),
    ...(acr.length === 0 ? {} : { acr_values: acr.join(" ") }),
    claims: JSON.stringify({ id_token: idToken }),
  };
}

/**
 * Returns the entry of `demanded` that the ID token shows, as the rule spells it; otherwise the token's own `acr`, or
 * null.
 */
export function matchedAcr({ acr, acrs }: JsonObject, demanded: readonly string[]): string | null {
  const contexts = claimStrings(acrs).map((value) => value.toLowerCase());
  const matched = demanded.find((value) => value === acr || contexts.includes(value.toLowerCase()));
  return matched ?? (typeof acr === "string" && acr !== "" ? acr : (contexts[0] ?? null));
}

/** `amr` is a list (OpenID Connect Core 1.0, section 2), but a provider's single-value mapper sends a string. */
export const authMethods = ({ amr }: JsonObject): readonly string[] => claimStrings(amr);

function claimStrings(claim: unknown): readonly string[] {
  const list: readonly unknown[] = Array.isArray(claim) ? claim : [claim];
  return list.filter((value) => typeof value === "string");
}
