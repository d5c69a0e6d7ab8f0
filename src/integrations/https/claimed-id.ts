// Reads a person's id in another system from a claim of their sign-in.
import { readClaim } from "../../core/kube/link-claim.ts";
import type { Person } from "../../core/person.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";

/**
 * Refuses with `not-linked` if the person is not signed in, or if the claim does not match `form`. It never guesses.
 */
export function idFromClaim(
  person: Person,
  options: { readonly system: string; readonly claim: string; readonly form: RegExp },
): string | Refusal {
  const { system, claim, form } = options;
  const { link, name } = person;
  if (link === undefined)
    return refuse(
      "not-linked",
      `${name} is not signed in, so the bot can't find them in ${system}.`,
      "They must type: `/ops login`",
    );
  const claimed = readClaim(link, claim);
  if (form.test(claimed)) return claimed;
  const message = claimed === "" ? `no ${claim}` : `a ${claim} in the wrong format`;
  return refuse(
    "not-linked",
    `The sign-in of ${name} has ${message}, which the bot needs to find people in ${system}.`,
    `They must type \`/ops login\` again. If that does not help, the identity provider's admin must add the claim ${claim}.`,
  );
}
