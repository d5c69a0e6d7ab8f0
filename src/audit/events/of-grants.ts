// Audit events of temporary access: activated, extended, handed over, used for a stream, ending and ended.
import {
  booleanDetail,
  count,
  type EventKind,
  oneOf,
  personRequestEvent,
  requestEvent,
  sampleTime,
  says,
  text,
  textOrNull,
} from "./event-kind.ts";

const role = text("The role, as the catalogue names it.");
const where = text("Where it is held.");
const holder = text("Who holds it, as a user id.");
const until = count("When it ends, by the cluster's clock, in ms since 1970.");
const credential = oneOf(
  ["binding", "token", "membership", "recorded"],
  "How it is used: with the holder's own credentials, by a token, as a member in another system, or for recorded shells.",
);
const how = oneOf(["expired", "revoked", "done", "removed", "not-confirmed", "not-begun", "incident"], "Why it ends.");
const sample = { role: "read-logs", where: "shop on dev", holder: "U1ZBX8JQ3" };
const stream = {
  cluster: "dev",
  namespace: "shop",
  pod: "cart-0",
  subresource: "exec",
  user: "ana@example.com",
  holder: sample.holder,
};

export const grantEvents = {
  "grant.activated": {
    details: { role, where, holder, until, credential, says },
    required: ["role", "where", "holder", "until"],
    success: requestEvent({
      code: "grant.activated",
      details: { ...sample, until: sampleTime + 7_200_000, credential: "binding" },
    }),
    failure: requestEvent({
      code: "grant.activated",
      outcome: "failed",
      details: { ...sample, until: sampleTime, says: "The cluster did not say that the holder may." },
    }),
  },
  "grant.extended": {
    details: { role, where, holder, until, credential, says },
    required: ["role", "where", "holder", "until"],
    success: requestEvent({
      code: "grant.extended",
      details: { ...sample, until: sampleTime + 10_800_000, credential: "binding" },
    }),
    failure: requestEvent({
      code: "grant.extended",
      outcome: "failed",
      details: { ...sample, until: sampleTime, says: "The grant ended before." },
    }),
  },
  "grant.handed-over": {
    details: { role, where, holder, until, says },
    required: ["role", "where", "holder", "until"],
    success: personRequestEvent({ code: "grant.handed-over", details: { ...sample, until: sampleTime + 7_200_000 } }),
    failure: personRequestEvent({
      code: "grant.handed-over",
      outcome: "failed",
      details: { ...sample, until: sampleTime, says: "The token of r-4k7m2qx is not here any more." },
    }),
  },
  "stream.admitted": {
    details: {
      cluster: text("The cluster in the address that was called."),
      namespace: text("The pod's namespace."),
      pod: text("The pod's name."),
      container: text("The container, or empty if the call names none."),
      subresource: text("exec, attach, portforward or proxy."),
      program: text("For exec: the program, without its arguments."),
      stdin: booleanDetail("Whether it takes input."),
      tty: booleanDetail("Whether it has a terminal."),
      user: text("The user name in the cluster, as reported."),
      holder: textOrNull("The grant's holder, as a user id. null for a request's approved command."),
      shell: text("For a recorded shell: its id."),
      says,
    },
    required: ["cluster", "namespace", "pod", "subresource", "user", "holder"],
    success: requestEvent({
      code: "stream.admitted",
      details: { ...stream, container: "cart", program: "sh", stdin: true, tty: true },
    }),
    failure: requestEvent({
      code: "stream.admitted",
      outcome: "refused",
      details: { ...stream, says: "The grant has ended." },
    }),
  },
  "grant.ending": {
    details: {
      role,
      where,
      holder,
      how,
      why: textOrNull("The reason that was given."),
      objects: count("How many objects are to be removed."),
      says,
    },
    required: ["role", "where", "holder", "how"],
    success: personRequestEvent({
      code: "grant.ending",
      details: { ...sample, how: "revoked", why: "the incident is over", objects: 1 },
    }),
    failure: personRequestEvent({
      code: "grant.ending",
      outcome: "refused",
      details: { ...sample, how: "revoked", says: "Only its holder, its approvers and access admins can end it." },
    }),
  },
  "grant.ended": {
    details: { role, where, holder, how, says },
    required: ["role", "where", "holder", "how"],
    success: requestEvent({
      code: "grant.ended",
      details: { ...sample, how: "expired", says: "Read back as gone." },
    }),
    failure: requestEvent({
      code: "grant.ended",
      outcome: "failed",
      details: { ...sample, how: "expired", says: "The cluster dev did not answer." },
    }),
  },
} as const satisfies Record<string, EventKind>;
