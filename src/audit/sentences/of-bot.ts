// Sentences for the audit events of the bot itself: start and stop, policy, settings, posts and the log.

import { type JsonObject, listAt, numberAt, textAt } from "../../core/json/json.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import { counted } from "../../core/text/plural.ts";
import { joinWithAnd, type Names, quoted, recordedMessage, say } from "./phrases.ts";
import type { SentenceTemplate } from "./template.ts";

/** Shortens a digest to twelve digits, as everywhere that one is shown to people. */
const shortDigest = (digest: string) => digest.replace(/^sha256:/, "").slice(0, 12);

function formatReads({ details }: AuditRecord, names: Names) {
  const verbs = new Map<string, Set<string>>();
  for (const read of listAt(details, "reads")) {
    const userId = textAt(read, "userId");
    const verb = textAt(read, "verb") + (textAt(read, "agent") === "" ? "" : " from a terminal or an agent");
    verbs.set(userId, (verbs.get(userId) ?? new Set()).add(verb));
  }
  return joinWithAnd([...verbs].map(([userId, userVerbs]) => say`${names.of(userId)} (${[...userVerbs].join(", ")})`));
}

function formatSettingChange(details: JsonObject): string {
  const [setting, item] = [textAt(details, "setting"), textAt(details, "item")];
  const isOn = details.after !== null && details.after !== false;
  if (setting === "halted") return isOn ? "halted all changes" : "allowed changes again";
  if (setting === "agents-halted") return isOn ? "halted agents" : "allowed agents again";
  if (setting === "freezes") return `${isOn ? "set" : "ended"} the freeze ${item}`;
  if (setting === "audit-log") return "accepted the audit log as it is";
  return `${isOn ? "set" : "ended"} ${setting}${item === "" ? "" : ` ${item}`}`;
}

export const botSentences = {
  "bot.started": {
    did: ({ details }) => [`the bot started, version ${textAt(details, "version")}`],
    not: "the bot could not start",
  },
  "bot.stopped": { did: () => ["the bot stopped"], not: "the bot stopped" },
  "policy.loaded": {
    did: ({ details }) => {
      const by = textAt(details, "by");
      return [`policy ${shortDigest(textAt(details, "policy"))} is in force${by === "" ? "" : `, by ${by}`}`];
    },
    not: "a policy was not put in force",
  },
  "policy.offered": {
    did: ({ details }) => [
      `the configuration file holds policy ${shortDigest(textAt(details, "policy"))}, which takes effect once it is approved`,
    ],
    not: "the configuration file could not be applied",
  },
  "cluster.accepted": {
    did: ({ details }) => [
      `the name ${textAt(details, "cluster")} means the cluster with the uid ${textAt(details, "uid")}, by ${textAt(details, "by")}`,
    ],
    not: "a cluster was not accepted",
  },
  "cluster.changed": {
    did: ({ details }) => [`the clusters changed: ${textAt(details, "says").replace(/\.$/, "")}`],
    not: "a change of the clusters was not followed",
  },
  "cluster.replaced": {
    did: ({ details }) => [
      `a cluster that is not accepted answers as ${textAt(details, "cluster")}, with the uid ${textAt(details, "uid")}; it takes no change until that is approved`,
    ],
    not: "a cluster could not be identified",
  },
  "read.batch": {
    did: (record, names) => say`people read: ${formatReads(record, names)}`,
    not: "reads could not be recorded",
  },
  "deployment.rejected": {
    did: ({ details }) => [
      `the bot rejected the deployment of ${textAt(details, "deployment")}: ${recordedMessage(details)}`,
    ],
    not: ({ details }) => [
      `the rejection of ${textAt(details, "deployment")} was not confirmed: ${recordedMessage(details)}`,
    ],
  },
  "report.posted": {
    did: (record, names) => say`the report ${textAt(record.details, "report")} was posted by ${names.actor(record)}`,
    not: ({ details }) => [`the report ${textAt(details, "report")} was refused: ${recordedMessage(details)}`],
  },
  "setting.changed": {
    did: (record, names) => {
      const { details } = record;
      const by = textAt(details, "by");
      const actor = record.actor !== null || by === "" ? names.actor(record) : names.of(by);
      return say`${actor} ${formatSettingChange(details)}${quoted(details.why)}`;
    },
    not: "a setting was not changed",
  },
  "window.ended": {
    did: ({ details }) => [recordedMessage(details)],
    not: "an upgrade window ended with an incomplete report",
  },
  "freeze.ended": {
    did: ({ details }) => [`freeze ${textAt(details, "freeze")} is over${quoted(details.reason)}`],
    not: ({ details }) => [`freeze ${textAt(details, "freeze")} is over: ${recordedMessage(details)}`],
  },
  "change.outside": {
    did: ({ details }) => [recordedMessage(details)],
    not: "an object was changed outside the bot",
  },
  "post.altered": {
    did: ({ details }) => [`somebody ${textAt(details, "how")} a message of the bot (${textAt(details, "key")})`],
    not: "a message of the bot was altered",
  },
  "log.pruned": {
    did: ({ details }) => {
      const [records, requests] = [numberAt(details, 0, "count"), listAt(details, "requests").length];
      return [
        `the content of ${counted(records, "audit log entry", "audit log entries")} and ${counted(requests, "request")} is deleted, as set in retention`,
      ];
    },
    not: "nothing was pruned",
  },
  "store.restored": { did: ({ details }) => [recordedMessage(details)], not: "the store was not restored" },
  "restore.accepted": {
    did: ({ details }) => [`${textAt(details, "by")} accepted the restore. ${recordedMessage(details)}`],
    not: "a restore was not accepted",
  },
  "checkpoint.refused": { did: () => ["the audit log is locked"], not: "the audit log is locked" },
} as const satisfies Record<string, SentenceTemplate>;
