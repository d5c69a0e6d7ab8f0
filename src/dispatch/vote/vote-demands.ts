// Says which proof a vote from the web page needs.

import { countingProofs, requiredStepUp } from "../../approvals/quorum/step-up.ts";
import type { Person } from "../../core/person.ts";
import type { Request } from "../../core/records/request.ts";
import type { ProofDemands } from "../../core/records/web.ts";
import { anyProof } from "../check-proof.ts";
import { lookUpVoters } from "../decide/voters.ts";
import type { Deps } from "../deps.ts";
import { lacksDemandedPasskey } from "./passkey-vote.ts";

/** What this person's approval needs. A denial needs no proof. */
export async function voteDemands(deps: Deps, request: Request, voter: Person): Promise<ProofDemands> {
  const title = `Approve ${request.id}, version ${request.version}: ${request.plan.title}`;
  const demands = { ...anyProof(deps, title), digest: request.plan.digest };

  const { eligibilities } = await lookUpVoters(deps.people, request, voter.account.userId);
  const lacksPasskey = await lacksDemandedPasskey(deps, request, voter);
  const vote = { human: voter.human, assurance: voter.assurance, at: deps.clock.now(), lacksPasskey };
  const ways = countingProofs(request, vote, eligibilities);
  if (ways.length === 0) return demands;

  return { ...demands, ways, stepUp: requiredStepUp(request, vote, eligibilities) };
}
