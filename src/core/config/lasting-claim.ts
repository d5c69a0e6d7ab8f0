// The config value type for a sign-in claim that identifies a person permanently, such as `sub`.
import * as s from "./settings.ts";

/** Claims that can pass to another person (OpenID Connect Core 1.0, section 5.7). */
const passingClaims = ["email", "preferred_username", "nickname", "name", "phone_number"];

export const lastingClaim = s.kind<string>({
  ...{ type: "string", minLength: 1, maxLength: 200 },
  check: (written) => {
    const came = String(written);
    const says = `“${came}” can pass to another person. Name a claim with a permanent id, such as sub.`;
    return passingClaims.includes(came) ? [{ path: [], says, came }] : [];
  },
});
