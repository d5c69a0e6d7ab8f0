// Implements the AccessTokens port: verifies a token by signature or introspection, then validates its claims.
import type { AccessTokens } from "../../../core/ports/agents.ts";
import { bearerIn, type Expected } from "./claims.ts";
import { openIntrospection } from "./introspection.ts";
import type { Reach } from "./reach.ts";
import { openSigned } from "./signed.ts";

/** Makes no call until the first token. The caches of keys and answers belong to the returned object. */
export function openAccessTokens(reach: Reach, expected: Expected & { readonly introspect: boolean }): AccessTokens {
  const vouched = expected.introspect ? openIntrospection(reach) : openSigned(reach);
  return {
    async check(token) {
      const said = await vouched(token);
      return said.kind === "vouched" ? bearerIn(said.claims, expected, reach.clock.now()) : said;
    },
  };
}
