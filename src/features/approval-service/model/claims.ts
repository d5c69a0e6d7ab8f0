// Builds the JWT claims of the approval service's statement about a request.
import { digestOf } from "../../../core/json/digest.ts";
import { type JsonObject, mapAt, textAt } from "../../../core/json/json.ts";
import type { PersonRef } from "../../../core/person.ts";
import type { EffectChange } from "../../../core/records/plan.ts";
import type { Request, Vote } from "../../../core/records/request.ts";
import type { RequestState } from "../../../core/records/request-states.ts";
import type { Outcome } from "../../../core/records/statement.ts";

export interface DecidedRequest {
  readonly decision: Outcome;
  /** For an approval, the approvals that currently count. For a denial, the denials. */
  readonly votes: readonly Vote[];
  /** The digest of the policy under which it was last decided. */
  readonly policy: string;
  readonly now: number;
  readonly validForMs: number;
}

const toSeconds = (ms: number): number => Math.floor(ms / 1_000);
const personClaim = ({ human, userId, name }: PersonRef) => ({ id: human, slack: userId, name });

export function buildClaims(request: Request, { input, identity = "" }: EffectChange, decided: DecidedRequest) {
  const { decision, votes, policy, now, validForMs } = decided;
  const voters = votes.map(({ voter, at, assurance = "none" }) => ({
    ...personClaim(voter),
    assurance,
    at: toSeconds(at),
  }));
  const people: JsonObject = decision === "approved" ? { voters } : { denied_by: voters };
  return {
    iss: identity,
    aud: textAt(input, "caller"),
    jti: request.id,
    sub: request.requester.human,
    iat: toSeconds(now),
    exp: toSeconds(now + validForMs),
    decision,
    action: textAt(input, "action"),
    title: textAt(input, "title"),
    risk: textAt(input, "risk"),
    idempotency_key: request.invocation.args.key ?? "",
    digest: textAt(input, "digest"),
    parameters_digest: digestOf(mapAt(input, "parameters")),
    plan_digest: request.plan.digest,
    policy_digest: policy,
    requester: personClaim(request.requester),
    ...people,
  };
}

/** The outcome of a request that ended without a signed approval. */
export function unapprovedOutcome(state: RequestState): Exclude<Outcome, "approved"> {
  if (state === "denied" || state === "expired") return state;
  return state === "cancelled" ? "withdrawn" : "failed";
}
