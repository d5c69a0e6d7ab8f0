// Says which proof a vote from the web page needs.

import { checkFreshSignIn, requiredStepUp } from "../../approvals/quorum/step-up.ts";
import type { Person } from "../../core/person.ts";
import type { Request } from "../../core/records/request.ts";
import type { ProofDemands } from "../../core/records/web.ts";
import { anyProof } from "../check-proof.ts";
import { lookUpVoters } from "../decide/voters.ts";
import type { Deps } from "../deps.ts";

/** What this person's approval needs. A denial needs no proof. */
export async function voteDemands(deps: Deps, request: Request, voter: Person): Promise<ProofDemands> {
  const title = `Approve ${request.id}, version ${request.version}: ${request.plan.title}`;
  const demands = { ...anyProof(deps, title), digest: request.plan.digest };

  const { eligibilities } = await lookUpVoters(deps.people, request, voter.account.userId);
  const vote = { human: voter.human, assurance: voter.assurance, at: deps.clock.now(), choice: "approve" } as const;
  if (checkFreshSignIn(request, vote, eligibilities) === null) return demands;

  return { ...demands, ways: ["sign-in"], stepUp: requiredStepUp(request, vote, eligibilities) };
}
