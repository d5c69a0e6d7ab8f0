// Sentences for the audit events of temporary access, delegations and sign-in.

import { listAt, textAt } from "../../core/json/json.ts";
import type { Text } from "../../core/messages/message.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import { type Names, quoted, recordedMessage, renderTimeDetail, say } from "./phrases.ts";
import type { SentenceTemplate } from "./template.ts";

const accessText = ({ details }: AuditRecord) => `${textAt(details, "role")} in ${textAt(details, "where")}`;
const holder = ({ details }: AuditRecord, names: Names) => names.of(textAt(details, "holder"));
const account = ({ details }: AuditRecord, names: Names) => names.of(textAt(details, "userId"));
const groups = ({ details }: AuditRecord) =>
  listAt(details, "groups")
    .filter((group) => typeof group === "string")
    .join(", ");

/** The webhook can't know who calls it, so this says neither that a stream was opened nor who opened it. */
function reportedStream(record: AuditRecord, names: Names): Text {
  const { details } = record;
  const pod = `${textAt(details, "namespace")}/${textAt(details, "pod")}`;
  const stream = `${textAt(details, "subresource")} in pod ${pod} on ${textAt(details, "cluster")}`;
  const basis =
    textAt(details, "holder") === "" ? "as the approved command" : say`under the grant of ${holder(record, names)}`;
  return say`The webhook got a report of ${stream}, ${basis}`;
}

/** Why access ends, by the detail `how`. */
const endings: Readonly<Record<string, (record: AuditRecord, names: Names) => Text>> = {
  expired: () => ["it expired"],
  revoked: (record, names) => say`${names.actor(record)} revoked it`,
  done: (record, names) => say`${names.actor(record)} gave it up`,
  removed: () => ["it was removed in the cluster"],
  "not-confirmed": () => ["the cluster did not confirm it"],
  incident: () => ["its incident was resolved"],
  "not-begun": () => ["it never began"],
};

function endingText(record: AuditRecord, names: Names): Text {
  const formatEnding = endings[textAt(record.details, "how")];
  return say`${formatEnding?.(record, names) ?? "it ends"}${quoted(record.details.why)}`;
}

const purposes: Readonly<Record<string, string>> = {
  link: "to link their account",
  vote: "for one vote",
  "hand-over": "for the credentials of a grant",
  recording: "for the recording of a shell",
  enrolment: "to add a passkey",
};
const purposeText = ({ details }: AuditRecord) => purposes[textAt(details, "purpose")] ?? "for one action";

export const peopleSentences = {
  "grant.activated": {
    did: (record, names) =>
      say`${holder(record, names)} has ${accessText(record)} until ${renderTimeDetail(record.details, "until")}`,
    not: (record, names) =>
      say`${holder(record, names)} did not get ${accessText(record)}: ${recordedMessage(record.details)}`,
  },
  "grant.extended": {
    did: (record, names) =>
      say`${holder(record, names)} keeps ${accessText(record)} until ${renderTimeDetail(record.details, "until")}`,
    not: (record, names) =>
      say`${holder(record, names)} got no extension of ${accessText(record)}: ${recordedMessage(record.details)}`,
  },
  "grant.handed-over": {
    did: (record, names) => say`${holder(record, names)} was handed the credentials for ${accessText(record)}`,
    not: (record, names) =>
      say`${holder(record, names)} got no credentials for ${accessText(record)}: ${recordedMessage(record.details)}`,
  },
  "stream.admitted": {
    did: (record, names) => say`${reportedStream(record, names)}, and allowed it`,
    not: (record, names) => say`${reportedStream(record, names)}, and refused it: ${recordedMessage(record.details)}`,
  },
  "grant.ending": {
    did: (record, names) =>
      say`${holder(record, names)} is to lose ${accessText(record)}: ${endingText(record, names)}`,
    not: (record, names) =>
      say`${names.actor(record)} could not end ${accessText(record)}: ${recordedMessage(record.details)}`,
  },
  "grant.ended": {
    did: (record, names) => say`${holder(record, names)} no longer has ${accessText(record)}`,
    not: (record, names) =>
      say`it is not known whether ${holder(record, names)} still has ${accessText(record)}: ${recordedMessage(record.details)}`,
  },
  "delegation.made": {
    did: (record, names) =>
      say`${names.of(textAt(record.details, "from"))} lent ${groups(record)} to ${names.of(textAt(record.details, "to"))} until ${renderTimeDetail(record.details, "until")}${quoted(record.details.reason)}`,
    not: "groups were not lent",
  },
  "delegation.ended": {
    did: (record, names) =>
      say`${record.actor === null ? "the bot" : names.of(textAt(record.details, "from"))} ended the delegation of ${groups(record)} to ${names.of(textAt(record.details, "to"))}`,
    not: "lent groups were not taken back",
  },
  "identity.begun": {
    did: (record, names) => say`${account(record, names)} asked for a sign-in link ${purposeText(record)}`,
    not: "no sign-in link was made",
  },
  "identity.linked": {
    did: (record, names) => say`${account(record, names)} signed in as ${textAt(record.details, "subject")}`,
    not: "an account was not linked",
  },
  "identity.relinked": {
    did: (record, names) =>
      say`${textAt(record.details, "subject")} now signs in by ${account(record, names)} instead of ${names.all(record.details.ended)}`,
    not: "an account was not linked again",
  },
  "identity.refreshed": {
    did: (record, names) => say`${account(record, names)} signed in again`,
    not: "a person could not sign in again",
  },
  "identity.renewed": {
    did: (record, names) => say`the groups or claims of ${account(record, names)} changed at the identity provider`,
    not: "a person's groups were not renewed",
  },
  "identity.unrenewed": {
    did: (record, names) =>
      say`the groups of ${account(record, names)} are no longer renewed: ${recordedMessage(record.details)}`,
    not: (record, names) =>
      say`the groups of ${account(record, names)} expired, since they were not renewed: ${recordedMessage(record.details)}`,
  },
  "identity.unlinked": {
    did: (record, names) =>
      say`${account(record, names)} is no longer signed in as ${textAt(record.details, "subject")}${quoted(record.details.why)}`,
    not: "an account stayed linked",
  },
  "identity.proven": {
    did: (record, names) => say`${account(record, names)} signed in freshly, ${purposeText(record)}`,
    not: "a fresh sign-in did not count",
  },
  "web.entered": {
    did: (record, names) => say`${names.actor(record)} entered the web page with a ${textAt(record.details, "way")}`,
    not: "nobody entered the web page",
  },
  "web.confirmed": {
    did: (record, names) =>
      say`${names.actor(record)} confirmed one action on the web page with a ${textAt(record.details, "way")}`,
    not: "an action on the web page was not confirmed",
  },
  "web.refused": {
    did: () => say`the web page refused a request`,
    not: (record) => say`the web page refused a request: ${recordedMessage(record.details)}`,
  },
  "identity.refused": {
    did: (record, names) => say`a sign-in of ${account(record, names)} was refused`,
    not: (record, names) => say`a sign-in of ${account(record, names)} was refused: ${recordedMessage(record.details)}`,
  },
  "passkey.enrolled": {
    did: (record, names) => say`${account(record, names)} has the passkey ${textAt(record.details, "fingerprint")}`,
    not: "a passkey was not enrolled",
  },
  "passkey.removed": {
    did: (record, names) =>
      say`${names.actor(record)} removed the passkey ${textAt(record.details, "fingerprint")} of ${account(record, names)}${quoted(record.details.why)}`,
    not: "a passkey was not removed",
  },
} as const satisfies Record<string, SentenceTemplate>;
