// Audit events of an execution: the claim, each write before and after it is sent, verification and the end.
import { sqlKinds } from "../../core/records/sql.ts";
import {
  booleanDetail,
  count,
  type EventKind,
  oneOf,
  personRequestEvent,
  refusal,
  requestEvent,
  sampleDigest,
  sampleTime,
  says,
  text,
  textOrNull,
  texts,
} from "./event-kind.ts";

const index = count("Which change of the plan, from 0.");
const object = text("The object's full name, or the setting's.");
const resourceVersion = textOrNull("The version that guards the write, or that it returned.");
const fence = count("The claim under which it is written.");
const target = "dev:shop/deployment/checkout";

export const executionEvents = {
  "statement.issued": {
    details: {
      caller: text("The caller's name, which is the statement's audience."),
      decision: oneOf(["approved", "denied", "expired", "withdrawn", "failed"], "What the statement says."),
      actionDigest: text("The digest of the caller's action."),
      statement: text("The SHA-256 of the statement. The statement itself is stored in the same transaction."),
      voters: texts("The Slack member ids of those who approved, or else of those who denied."),
      expiresAt: count("When the statement expires, in ms since 1970."),
    },
    required: ["caller", "decision", "actionDigest", "statement", "voters", "expiresAt"],
    success: requestEvent({
      code: "statement.issued",
      details: {
        caller: "gateway",
        decision: "approved",
        actionDigest: sampleDigest,
        statement: sampleDigest,
        voters: ["U061F7AUR"],
        expiresAt: sampleTime,
      },
    }),
    failure: "write.failed",
  },
  "execution.claimed": {
    details: {
      runner: text("The process that holds it."),
      fence,
      says,
      slackAnswerAgeMs: count("Slack gave no answer: the age of the oldest that counted, about requester or voters."),
    },
    required: ["runner", "fence"],
    success: requestEvent({ code: "execution.claimed", details: { runner: "bot-0:7f3a", fence: 1 } }),
    failure: "execution.refused",
  },
  "execution.refused": {
    details: { refusal, says },
    required: ["refusal", "says"],
    success: "execution.claimed",
    failure: requestEvent({
      code: "execution.refused",
      outcome: "refused",
      details: { refusal: "frozen", says: "The freeze black-friday is in force." },
    }),
  },
  "write.intended": {
    details: {
      index,
      object,
      method: oneOf(["POST", "PUT", "PATCH", "DELETE", "SET"], "The call's method; SET for the bot's own settings."),
      path: textOrNull("The call's path on the API server."),
      uid: textOrNull("The object's uid."),
      resourceVersion,
      fence,
      says,
      pod: textOrNull("For a command: the full name of its pod."),
      container: text("For a command: its container."),
      argv: texts("For a command: the program and its arguments, exactly as they are sent."),
      script: text("For a command: its whole standard input."),
      scriptDigest: text("The digest of the script."),
      statement: text("For SQL: its whole text, exactly as it is sent."),
      sqlKind: oneOf(sqlKinds, "For SQL: the strongest kind of statement in it."),
      maxRows: count("For SQL: its bound on rows, if it has one."),
      timeZone: text("For SQL: the zone in which its times were read."),
      ddlRole: text("For SQL: the owner as which its DDL ran."),
      batchRows: count("For SQL in batches: the rows of one range. Each batch adds its range to the WHERE."),
      batchKey: texts("For SQL in batches: the columns of the key."),
      transaction: {
        type: "object",
        description: "For the COMMIT of SQL: the transaction's id, its counts, and what identifies the server.",
      },
      query: text("For a named query: its name."),
      values: { type: "array", items: { type: ["string", "null"] }, description: "For a named query: its values." },
    },
    required: ["index", "object"],
    success: requestEvent({
      code: "write.intended",
      details: {
        index: 0,
        object: target,
        method: "PATCH",
        path: "/apis/apps/v1/namespaces/shop/deployments/checkout",
        uid: "6f0c2c3e-8f60-4f3a-9a4e-5a8d1f6f9b11",
        resourceVersion: "81234",
        fence: 1,
      },
    }),
    failure: requestEvent({
      code: "write.intended",
      outcome: "refused",
      details: { index: 0, object: target, fence: 1, says: "A newer claim holds the request: nothing was sent." },
    }),
  },
  "write.done": {
    details: {
      index,
      object,
      resourceVersion,
      auditId: textOrNull("The API server's Audit-Id, which joins its own log to this one."),
      says,
    },
    required: ["index", "object"],
    success: requestEvent({
      code: "write.done",
      details: { index: 0, object: target, resourceVersion: "81240", auditId: "9c1f7a52-3d0e-4e55-8f53-0f7a3f2b6c10" },
    }),
    failure: "write.failed",
  },
  "write.failed": {
    details: {
      index,
      object,
      known: oneOf(["not-written", "unknown"], "Whether it is known that nothing was written."),
      status: { type: ["integer", "null"], description: "The HTTP status, when there was an answer." },
      auditId: textOrNull("The API server's Audit-Id, when there was an answer."),
      says,
    },
    required: ["index", "object", "says"],
    success: "write.done",
    failure: requestEvent({
      code: "write.failed",
      outcome: "failed",
      details: { index: 0, object: target, known: "unknown", status: null, says: "The connection broke off." },
    }),
  },
  "execution.verified": {
    details: {
      goal: text("What was looked for."),
      object,
      says,
      isReadBack: booleanDetail("False if only a call's answer is known."),
    },
    required: ["goal"],
    success: requestEvent({ code: "execution.verified", details: { goal: "rollout", object: target } }),
    failure: requestEvent({
      code: "execution.verified",
      outcome: "failed",
      details: { goal: "rollout", object: target, says: "The rollout made no progress for ten minutes." },
    }),
  },
  "execution.stopping": {
    details: { reason: textOrNull("Why, in the person's words or the run's.") },
    required: [],
    success: personRequestEvent({ code: "execution.stopping", details: { reason: "the load is too high" } }),
    failure: "request.refused",
  },
  "execution.ended": {
    details: {
      state: text("The request's state from now on."),
      written: count("How many changes were written."),
      alreadyDoneBy: textOrNull(
        "Only where its goal was reached before it ran: the request that did it, if one can be named.",
      ),
      says,
    },
    required: ["state"],
    success: requestEvent({ code: "execution.ended", details: { state: "done", written: 1 } }),
    failure: requestEvent({
      code: "execution.ended",
      outcome: "failed",
      details: { state: "failed", written: 0, says: "The cluster's validation says no." },
    }),
  },
  "execution.recovered": {
    details: { state: text("The request's state from now on."), evidence: text("What was found in the world."), says },
    required: ["state", "evidence"],
    success: requestEvent({
      code: "execution.recovered",
      details: { state: "verifying", evidence: "checkout carries the annotation of this request" },
    }),
    failure: requestEvent({
      code: "execution.recovered",
      outcome: "failed",
      details: { state: "unknown", evidence: "none", says: "Interrupted while writing: a person must look." },
    }),
  },
} as const satisfies Record<string, EventKind>;
