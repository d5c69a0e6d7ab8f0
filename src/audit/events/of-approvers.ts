// Audit events for notifying approvers, "I'm looking" marks and delegations.
import {
  count,
  type EventKind,
  oneOf,
  personEvent,
  personRequestEvent,
  refusal,
  requestEvent,
  sampleTime,
  says,
  text,
  texts,
} from "./event-kind.ts";

const timestamp = count("Milliseconds since 1970.");
const delegation = text("The delegation's id.");
const to = text("Who was lent the groups, as a user id.");
const callReason = oneOf(
  ["votes", "break-glass"],
  "Whether the request waits for votes, or break-glass was used on it.",
);
const sampleDelegation = { delegation: "d-4k7m2qx", from: "U061F7AUR", to: "U0G9QF9C6", groups: ["payments-leads"] };

export const approverEvents = {
  "approvers.asked": {
    details: {
      ring: count(
        "1: who is on shift, or is called by direct message. 2: everybody who can. 3: those who can find somebody.",
      ),
      asked: texts("Who was asked, as user ids; empty when only the approvals channel was told."),
      why: oneOf(
        ["on-shift", "can", "unknown", "escalation", "incident", "reminder"],
        "By what they were chosen; `unknown` when who is on shift could not be known, `incident` when it became a P0 or P1, `reminder` when the requester asked for it.",
      ),
      says,
    },
    required: ["ring", "asked", "why"],
    success: requestEvent({ code: "approvers.asked", details: { ring: 1, asked: ["U0G9QF9C6"], why: "on-shift" } }),
    failure: requestEvent({
      code: "approvers.asked",
      outcome: "failed",
      details: { ring: 2, asked: [], why: "can", says: "Slack's directory does not answer." },
    }),
  },
  "pager.calling": {
    details: { about: callReason, says },
    required: ["about"],
    success: requestEvent({ code: "pager.calling", details: { about: "votes" } }),
    failure: "pager.called",
  },
  "pager.called": {
    details: { about: callReason, says },
    required: ["about"],
    success: requestEvent({ code: "pager.called", details: { about: "votes" } }),
    failure: requestEvent({
      code: "pager.called",
      outcome: "failed",
      details: { about: "votes", says: "it answered 503" },
    }),
  },
  "look.started": {
    details: { until: { ...timestamp, description: "When it ends by itself, in ms since 1970." }, refusal, says },
    required: ["until"],
    success: personRequestEvent({ code: "look.started", details: { until: sampleTime } }),
    failure: personRequestEvent({
      code: "look.started",
      outcome: "refused",
      details: { refusal: "not-eligible", says: "You can't approve r-4k7m2qx." },
    }),
  },
  "look.ended": {
    details: { userId: text("Who was looking."), why: text("What ended it."), refusal, says },
    required: ["userId", "why"],
    success: personRequestEvent({ code: "look.ended", details: { userId: "U061F7AUR", why: "voted" } }),
    failure: personRequestEvent({
      code: "look.ended",
      outcome: "refused",
      details: { refusal: "already-so", says: "Nobody was told that Ada is looking at r-4k7m2qx." },
    }),
  },
  "delegation.made": {
    details: {
      delegation,
      from: text("Whose groups they are, as a user id."),
      to,
      groups: texts("The groups that were lent."),
      until: { ...timestamp, description: "When it ends by itself, in ms since 1970." },
      reason: text("In the delegator's own words."),
      refusal,
      says,
    },
    required: ["delegation", "from", "to", "groups", "until", "reason"],
    success: personEvent({
      code: "delegation.made",
      details: { ...sampleDelegation, until: sampleTime, reason: "holiday" },
    }),
    failure: "request.refused",
  },
  "delegation.ended": {
    details: {
      delegation,
      from: text("Whose groups they are, as a user id."),
      to,
      groups: texts("The groups."),
      refusal,
      says,
    },
    required: ["delegation", "from", "to", "groups"],
    success: personEvent({ code: "delegation.ended", details: sampleDelegation }),
    failure: "request.refused",
  },
} as const satisfies Record<string, EventKind>;
