// Audit events of access reviews.
import {
  botEvent,
  count,
  type EventKind,
  oneOf,
  personEvent,
  sampleTime,
  text,
  textOrNull,
  texts,
} from "./event-kind.ts";

const review = text("The access review's id.");
const message = text("How it stands, in a sentence.");
const itemDetails = {
  campaign: review,
  item: text("The item's id."),
  what: text("Who holds which access."),
  state: oneOf(["unanswered", "kept", "revocation not confirmed", "revoked", "not revoked"], "How the item stands."),
  choice: oneOf(["keep", "revoke"], "The answer."),
  reviewer: textOrNull("Who answered, as a user id; null where the deadline decided."),
  reason: text("Why, in the reviewer's words."),
  revocation: text("The request that deletes the binding."),
  says: message,
};
const terms = {
  campaign: "ar-4a7c21",
  reviewers: "security",
  until: sampleTime,
  unanswered: "keep",
  says: "Access review ar-4a7c21 of dev is open: 3 unanswered.",
};
const item = { campaign: "ar-4a7c21", item: "ar-4a7c21-3", what: "dev:shop/rolebinding/ci gives edit to User ci" };

export const accessReviewEvents = {
  "campaign.started": {
    details: {
      campaign: review,
      reviewers: text("The group that reviews."),
      until: count("The deadline, in ms since 1970."),
      unanswered: oneOf(["keep", "revoke"], "What happens without an answer."),
      gaps: texts("What could not be read, and so is not reviewed."),
      says: message,
    },
    required: ["campaign", "reviewers", "until", "unanswered"],
    success: personEvent({ code: "campaign.started", details: { ...terms, gaps: [] } }),
    failure: personEvent({
      code: "campaign.started",
      outcome: "failed",
      details: { ...terms, gaps: ["The cluster dev did not answer."] },
    }),
  },
  "campaign.decided": {
    details: itemDetails,
    required: ["campaign", "item", "what", "choice"],
    success: personEvent({
      code: "campaign.decided",
      details: { ...item, state: "kept", choice: "keep", reviewer: "U061F7AUR" },
    }),
    failure: "request.refused",
  },
  "campaign.item": {
    details: itemDetails,
    required: ["campaign", "item", "what", "state"],
    success: botEvent({ code: "campaign.item", details: { ...item, state: "revoked", revocation: "r-4k7m2qx" } }),
    failure: botEvent({
      code: "campaign.item",
      outcome: "failed",
      details: { ...item, state: "not revoked", says: "r-4k7m2qx ended as denied." },
    }),
  },
  "campaign.ended": {
    details: { campaign: review, says: message },
    required: ["campaign", "says"],
    success: botEvent({
      code: "campaign.ended",
      details: { campaign: "ar-4a7c21", says: "Access review ar-4a7c21 of dev is over: 3 kept." },
    }),
    failure: "request.refused",
  },
} as const satisfies Record<string, EventKind>;
