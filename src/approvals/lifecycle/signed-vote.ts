// Checks that a passkey's signature is for exactly the vote that carries it. The caller has verified the signature.

import { canonicalJson } from "../../core/json/digest.ts";
import type { SignedVote } from "../../core/records/passkey.ts";
import type { Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import type { VoteCast } from "./events.ts";

export function checkSignedVote(request: Request, { passkey, choice, by }: VoteCast): Refusal | null {
  if (passkey === undefined) return null;

  const hint = "Open the request on the web page, and vote again.";
  const { nonce } = passkey.statement;
  const expected: SignedVote = {
    kind: "vote",
    request: request.id,
    version: request.version,
    digest: request.plan.digest,
    choice,
    userId: by.account.userId,
    nonce,
  };
  if (canonicalJson(passkey.statement) !== canonicalJson(expected))
    return refuse("passkey-refused", `The passkey signed something else than this vote on ${request.id}.`, hint);

  // Withdrawn and voided votes stay in the list, so a signature can't bring one back.
  if (request.votes.some((prior) => prior.passkey?.statement.nonce === nonce))
    return refuse("passkey-refused", `This signature was already used for a vote on ${request.id}.`, hint);
  return null;
}
