// Implements the AccessTokens port: verifies a token by signature or introspection, then validates its claims.
import type { AccessTokens } from "../../../core/ports/agents.ts";
import { type ExpectedClaims, extractBearer } from "./claims.ts";
import { openIntrospection } from "./introspection.ts";
import type { ProviderClient } from "./provider-client.ts";
import { createJwtVerifier } from "./signed.ts";

/** Makes no call until the first token. The caches of keys and answers belong to the returned object. */
export function openAccessTokens(
  idp: ProviderClient,
  expected: ExpectedClaims & { readonly introspect: boolean },
): AccessTokens {
  const verify = expected.introspect ? openIntrospection(idp) : createJwtVerifier(idp);
  return {
    async check(token) {
      const verified = await verify(token);
      return verified.kind === "vouched" ? extractBearer(verified.claims, expected, idp.clock.now()) : verified;
    },
  };
}
