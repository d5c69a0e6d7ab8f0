// The port that checks access tokens: the provider vouches for the claims, then the claims must be right.
import type { AccessTokens } from "../../../core/ports/agents.ts";
import { bearerIn, type Expected } from "./claims.ts";
import { openIntrospection } from "./introspection.ts";
import type { Reach } from "./reach.ts";
import { openSigned } from "./signed.ts";

/** Calls nothing until the first token. What is kept of keys and answers goes with it. */
export function openAccessTokens(reach: Reach, expected: Expected & { readonly introspect: boolean }): AccessTokens {
  const vouched = expected.introspect ? openIntrospection(reach) : openSigned(reach);
  return {
    async check(token) {
      const said = await vouched(token);
      return said.kind === "vouched" ? bearerIn(said.claims, expected, reach.clock.now()) : said;
    },
  };
}
