// Lists the changes that people wish for and that no phrase makes, each with the way to get it done.

import type { Word } from "./sentence.ts";

export interface Way {
  /** Tested against the clause of the wish in lower case, with each value as its kind in capitals. */
  readonly pattern: RegExp;
  /** Completes “The bot can't …”. */
  readonly cannot: string;
  readonly hint: string;
  /** The read that gets a button. */
  readonly read: string;
  /** A verb's samples fit the words too, and its command would do something else. */
  readonly overrules?: true;
}

const volume = "(?:disks?|volumes?|pvcs?|claims?|storage)";

/** The first that fits counts. */
const ways: readonly Way[] = [
  {
    pattern: /^(?:page|wake up|wake PERSON)\b(?!.*\bapprov)/,
    cannot: "page anybody",
    hint: "Use your pager. To see who is on call: `/ops oncall`. An incident calls its responders in Slack: `/ops incident TEXT`",
    read: "oncall",
    overrules: true,
  },
  {
    pattern: /^(?:text|sms|dm|e-?mail|message|tell)\b/,
    cannot: "pass a message on",
    hint: "Write to them yourself. In an incident, `/ops incident update` informs the stakeholders.",
    read: "help incident update",
  },
  {
    pattern:
      /^(?:backfill|reprocess|replay)\b|^(?:rerun|run|redo|retry|resubmit)\b.* (?:for|with) (?:the |a )?(?:SINCE|last|another|other|different|\w+day|dates?|args|arguments|parameters?|\d{4}-|(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)\w* (?:TIME|NUMBER|\d))|^rerun\b.* with PAIR/,
    cannot: "run a job for another date or with other arguments",
    hint: "A re-run keeps the job's arguments. Use a runbook that takes them (`/ops runbooks`), or send a changed manifest: `/ops apply`",
    read: "runbooks",
    overrules: true,
  },
  {
    pattern: new RegExp(
      `\\b(?:shrink|reduce|decrease|halve|downsize)\\b.*\\b${volume}\\b(?! usage)|\\b${volume}\\b.* smaller`,
    ),
    cannot: "shrink a volume",
    hint: "Kubernetes only lets a claim grow. Create a smaller one with `/ops apply`, and copy the data.",
    read: "help expand",
    overrules: true,
  },
  {
    pattern: /^(?:un|re)?install\b/,
    cannot: "tell from that which release and chart you mean",
    hint: "Name them: `/ops helm install RELEASE REPOSITORY/CHART -n NAMESPACE` or `/ops helm uninstall RELEASE -n NAMESPACE`",
    read: "help helm",
  },
  {
    pattern: /\b(?:restore|recover)\b.*\b(?:backups?|snapshots?|dump|database)\b/,
    cannot: "restore a backup",
    hint: "To see the backups: `/ops backups`. Your team may have a runbook for it: `/ops runbooks`",
    read: "backups",
  },
  {
    pattern: /\b(?:passwords?|secrets?|credentials?|tokens?|api keys?)\b/,
    cannot: "take a secret's value from Slack",
    hint: "Change it in its store, then type `/ops refresh TARGET`. For a generated value: `/ops rotate TARGET`",
    read: "help rotate",
  },
  {
    pattern: /\b(?:rows?|tables?|columns?|index(?:es)?|records?|schema|migrations?|truncate|vacuum|reindex|insert)\b/,
    cannot: "write a statement from your words",
    hint: "For PostgreSQL, type the SQL yourself: `/ops help sql`. For a program in a pod: `/ops help exec`",
    read: "help sql",
  },
  {
    pattern:
      /\b(?:flush|purge|invalidate|caches?|redis|queues?|shell|ssh|script|command|files?|tmp|dump|process|inside)\b/,
    cannot: "write a command for a pod from your words",
    hint: "Type the command yourself, or use one that your team has named: `/ops help exec`",
    read: "help exec",
  },
  {
    pattern:
      /\b(?:add|more|bigger|larger|remove|reboot|restart|replace|resize|scale|upgrade|provision|spin)\b.*\b(?:nodes?|node-\w+|machines?|node ?pools?|kubernetes|k8s)\b|\b(?:upgrade|create) (?:the |a )?(?:\w+ )?cluster$/,
    cannot: "add, reboot or upgrade machines",
    hint: "That is done at your cloud or in your cluster's tools. To empty a node first: `/ops drain TARGET`",
    read: "help drain",
  },
  {
    pattern: /^skip\b/,
    cannot: "skip a single run or step",
    hint: "To hold a CronJob: `/ops pause TARGET`. Afterwards: `/ops resume TARGET`",
    read: "help pause",
  },
  {
    pattern: /^(?:move|migrate|pin|reschedule)\b.* (?:to|on|onto) (?:\w+ )?node/,
    cannot: "choose a pod's node",
    hint: "To empty a node: `/ops drain TARGET`. A node selector is a manifest for `/ops apply`",
    read: "help drain",
  },
  {
    pattern: /\b(?:feature|flags?|toggle|maintenance mode|timeouts?|pool|settings?|config|retries|rate limit)\b/,
    cannot: "tell where that setting is kept",
    hint: "For a variable: `/ops set env TARGET KEY=VALUE`. For a ConfigMap: `/ops set config TARGET KEY=VALUE`",
    read: "help set env",
  },
  {
    pattern: /\b(?:groups?|approvers?|policy|admins?|rota|on call)\b/,
    cannot: "change groups, rules or on-call schedules from Slack",
    hint: "They come from the configuration, the identity provider and the pager. To let somebody approve for you: `/ops help delegate`",
    read: "policy",
  },
  {
    pattern:
      /^(?:create|label|annotate|taint|expose|mount|rename|clone)\b|\b(?:labels?|annotations?|taints?|tolerations?|probes?|ingress|dns|ports?|quotas?|affinity|sidecar|ip|cron|schedule|pdb|namespace)\b/,
    cannot: "make that change from a phrase",
    hint: "Send the object's manifest with `/ops apply`. To get the present one: `/ops describe TARGET --yaml`",
    read: "help apply",
  },
  {
    pattern:
      /^shut\b|^(?:kill|terminate|disable) (?:the )?[\w-]+(?: service| deployment)?$|^(?:turn|switch|take|bring|spin)\b.* (?:off|offline|down)\b(?! to)/,
    cannot: "tell whether all pods are to stop",
    hint: "To stop them all: `/ops scale TARGET 0`. To replace them: `/ops restart TARGET`. To hold a CronJob: `/ops pause TARGET`",
    read: "help scale",
  },
];

export function findWay(wish: readonly Word[]): Way | null {
  const text = wish.map(({ text, value }) => value?.kind ?? text).join(" ");
  return ways.find(({ pattern }) => pattern.test(text)) ?? null;
}
