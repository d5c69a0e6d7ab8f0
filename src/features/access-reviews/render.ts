// Renders the messages of an access review. They hold only counts, because the details are for reviewers.

import { notRead } from "../../changes/render/gaps.ts";
import { type Message, message, type Part, person, time } from "../../core/messages/message.ts";
import { type AccessReview, formatAccessReviewScope, formatUnansweredRule } from "../../core/records/access-review.ts";

export function formatAccessReviewSummary(campaign: AccessReview): string {
  const counts = [...Map.groupBy(campaign.items, ({ state }) => state)]
    .sort(([a], [b]) => a.localeCompare(b))
    .map(([state, all]) => `${all.length} ${state}`);
  const stands = { gathering: "begins", open: "is open", closing: "waits for revocations", over: "is over" }[
    campaign.state
  ];
  return `Access review ${campaign.id} of ${formatAccessReviewScope(campaign)} ${stands}: ${counts.join(", ") || "no items"}.`;
}

export function accessReviewMessage(campaign: AccessReview, says = formatAccessReviewSummary(campaign)): Message {
  const question: Part[] = [
    {
      kind: "text",
      text: [
        person(campaign.by.userId),
        ` asks ${campaign.reviewers} to answer by `,
        time(campaign.until),
        `. ${formatUnansweredRule(campaign)}`,
      ],
    },
    {
      kind: "buttons",
      buttons: [{ action: "run-command", label: "Review", style: "primary", value: "access review" }],
    },
  ];
  return message(says, [
    { kind: "text", icon: "info", text: [says] },
    ...notRead(campaign.gaps),
    ...(campaign.state === "open" ? question : []),
  ]);
}
