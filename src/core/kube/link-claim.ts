// Reads one claim of a person's sign-in, to identify them in clusters and other systems.
import type { Link } from "../person.ts";

/**
 * Returns "" if the claim is missing. `sub` and `iss` come from the link itself (OpenID Connect Core 1.0, section 5.7).
 */
export function readClaim(link: Link, claim: string): string {
  if (claim === "sub") return link.subject;
  if (claim === "iss") return link.issuer;
  return Object.hasOwn(link.claims, claim) ? (link.claims[claim] ?? "") : "";
}
