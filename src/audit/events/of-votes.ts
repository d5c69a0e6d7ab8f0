// Audit events of votes: cast, refused, withdrawn and voided.
import { assurances } from "../../core/person.ts";
import {
  count,
  type DetailSchema,
  type EventKind,
  oneOf,
  personRequestEvent,
  refusal,
  requestEvent,
  sampleTime,
  says,
  text,
  textOrNull,
  texts,
  webProof,
} from "./event-kind.ts";

const assurance = oneOf(assurances, "How surely the voter was known, which the vote keeps.");
const stepUp: DetailSchema = {
  type: "object",
  description: "The fresh sign-in that was made for this vote; absent when none was.",
  properties: {
    at: count("Its auth_time, in milliseconds since 1970."),
    acr: textOrNull("Its authentication context class, as the identity provider names it."),
    amr: texts("Its authentication methods (RFC 8176)."),
  },
  required: ["at", "acr", "amr"],
};
const passkey: DetailSchema = {
  type: "object",
  description: "The WebAuthn assertion of the voter's passkey, in base64url; absent when the vote is not signed.",
  properties: {
    key: text("The credential id, as in its `passkey.enrolled` entry."),
    authenticatorData: text("WebAuthn's authenticator data."),
    clientDataJSON: text("WebAuthn's client data. Its challenge is the SHA-256 of the statement's canonical JSON."),
    signature: text("The signature over both."),
    statement: {
      type: "object",
      description: "What was signed.",
      properties: {
        kind: oneOf(["vote"], "The kind of statement."),
        request: text("The request."),
        version: count("Its version."),
        digest: text("The digest of its plan."),
        choice: oneOf(["approve", "deny"], "The voter's decision."),
        userId: text("The voter's Slack account."),
        nonce: text("A random value that no other signature has."),
      },
      required: ["kind", "request", "version", "digest", "choice", "userId", "nonce"],
    },
  },
  required: ["key", "authenticatorData", "clientDataJSON", "signature", "statement"],
};
const choice = oneOf(["approve", "deny"], "Which way the vote went.");

export const voteEvents = {
  "vote.cast": {
    details: { choice, reason: textOrNull("The voter's own words."), assurance, stepUp, passkey, webProof, says },
    required: ["choice"],
    success: personRequestEvent({
      code: "vote.cast",
      details: {
        choice: "approve",
        reason: "looked at the diff",
        assurance: "linked",
        stepUp: { at: sampleTime, acr: "phr", amr: ["pwd", "hwk"] },
      },
    }),
    failure: "vote.refused",
  },
  "vote.refused": {
    details: { choice, refusal, says },
    required: ["refusal", "says"],
    success: "vote.cast",
    failure: personRequestEvent({
      code: "vote.refused",
      outcome: "refused",
      details: { choice: "approve", refusal: "own-request", says: "You can't approve your own request." },
    }),
  },
  "vote.withdrawn": {
    details: { choice, refusal, says },
    required: [],
    success: personRequestEvent({ code: "vote.withdrawn", details: { choice: "approve" } }),
    failure: personRequestEvent({
      code: "vote.withdrawn",
      outcome: "refused",
      details: { refusal: "no-vote", says: "There is no vote to withdraw." },
    }),
  },
  "vote.voided": {
    details: { votes: texts("Whose votes no longer count, as user ids."), why: text("What voided them."), says },
    required: ["votes", "why"],
    success: requestEvent({
      code: "vote.voided",
      details: { votes: ["U0G9QF9C6"], why: "what would be done changed its meaning" },
    }),
    failure: requestEvent({
      code: "vote.voided",
      outcome: "failed",
      details: { votes: ["U0G9QF9C6"], why: "the voter left the group", says: "The voter could not be told." },
    }),
  },
} as const satisfies Record<string, EventKind>;
