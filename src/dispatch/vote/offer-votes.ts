// Finds the votes that a person could cast on a request now, for a page that shows them. It changes and records nothing.

import { diffAttachment } from "../../changes/render/request.ts";
import type { Message } from "../../core/messages/message.ts";
import type { Person } from "../../core/person.ts";
import type { VoteForm } from "../../core/ports/surface.ts";
import type { Request } from "../../core/records/request.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import type { DiagnoseAs } from "../lookups/finding-for-voter.ts";
import { formBody } from "../render/vote-form.ts";
import { checkMayOpenVote, formFacts, type VoteFields, voteFields } from "./vote.ts";
import { buttonToken } from "./vote-token.ts";

export interface OfferedVotes {
  /** The body of the vote form, with the files of the card. Null unless the person may vote. */
  readonly body: Message | null;
  /** A refusal is only for those who may read the request: it can tell the state of a private one. */
  readonly approve: VoteFields | Refusal;
  readonly deny: VoteFields | Refusal;
}

interface ShownRequest {
  readonly request: Request;
  readonly voter: Person;
  readonly diagnoseAs: DiagnoseAs;
}

export async function offerVotes(deps: Deps, { request, voter, diagnoseAs }: ShownRequest): Promise<OfferedVotes> {
  const { userId } = voter.account;
  // The bot itself shows the request here, to this person alone.
  const card = { channelId: userId, ts: "", isPrivate: true } as const;
  const shown = { voter, request, version: request.version, token: buttonToken(request, userId), card };
  const check = (choice: VoteForm["choice"]): Promise<Refusal | null> => checkMayOpenVote(deps, { ...shown, choice });

  const [noApproval, noDenial] = await Promise.all([check("approve"), check("deny")]);
  if (noApproval !== null && noDenial !== null) return { body: null, approve: noApproval, deny: noDenial };

  const facts = await formFacts(deps, { request, voter, diagnoseAs });
  const body = formBody(request, noApproval === null ? "approve" : "deny", facts);
  return {
    body: { ...body, attachments: diffAttachment(request.plan, request.id) },
    approve: noApproval ?? voteFields(deps, { request, choice: "approve", userId }),
    deny: noDenial ?? voteFields(deps, { request, choice: "deny", userId }),
  };
}
