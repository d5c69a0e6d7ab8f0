// Whose request it is: the asker, whom it is done for, and everybody who wrote what would be applied.
import type { HumanId } from "../../core/ids.ts";
import { isHuman } from "../../core/person.ts";
import type { Request } from "../../core/records/request.ts";

/** Why nobody may approve it themselves: the one reason that comes first, after "you"; null where it is somebody else's. */
export function whyOwn(
  request: Pick<Request, "requester" | "authors" | "beneficiary"> & Partial<Pick<Request, "plan">>,
  human: HumanId,
  alsoKnownAs: readonly HumanId[] = [],
): string | null {
  const isThem = (one: { readonly human: HumanId }): boolean => isHuman({ human, alsoKnownAs }, one.human);
  if (isThem(request.requester)) return request.requester.agent ? "your agent proposed it" : "you requested it";
  if (request.beneficiary !== undefined && isThem(request.beneficiary)) return "you get the access";
  if (!request.authors.some(isThem)) return null;
  return request.plan?.triggeredBy === undefined ? "you wrote what it applies" : "you triggered the run";
}

/** Accounts of one human are one, also those that were linked to them once. */
export function isOwn(
  request: Pick<Request, "requester" | "authors" | "beneficiary">,
  human: HumanId,
  alsoKnownAs: readonly HumanId[] = [],
): boolean {
  return whyOwn(request, human, alsoKnownAs) !== null;
}
