// The config value type for a sign-in claim that identifies a person permanently, such as `sub`.
import * as s from "./settings.ts";

/** Claims that can pass to another person (OpenID Connect Core 1.0, section 5.7). */
const reassignableClaims = ["email", "preferred_username", "nickname", "name", "phone_number"];

export const stableClaim = s.kind<string>({
  type: "string",
  minLength: 1,
  maxLength: 200,
  check: (written) => {
    const actual = String(written);
    const message = `“${actual}” can pass to another person. Name a claim with a permanent id, such as sub.`;
    return reassignableClaims.includes(actual) ? [{ path: [], message, actual }] : [];
  },
});
