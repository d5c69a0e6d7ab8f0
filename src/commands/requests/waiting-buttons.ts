// Chooses the buttons beside a waiting request in an answer.

import { remindButtons, voteButtons } from "../../changes/render/review.ts";
import type { Button } from "../../core/messages/message.ts";
import type { Request } from "../../core/records/request.ts";
import type { CommandContext } from "../../core/verbs/context.ts";

/** `forMe` means that the reader's approval would count. A shared answer is also read by others who may vote. */
export function waitingButtons(
  request: Request,
  forMe: boolean,
  { person, isShared }: CommandContext,
): readonly Button[] {
  // A post by a runbook or schedule is not recorded as an answer, so its button would be rejected as forged.
  if (request.state !== "pending" || request.isUnreadable === true || person.runsAs !== undefined) return [];
  return [
    ...(forMe || isShared === true ? voteButtons(request) : []),
    ...(request.requester.userId === person.account.userId ? remindButtons(request) : []),
  ];
}
