// Defines the `incidents` section: escalation, response times, updates, checklists and the Alertmanager webhook.

import { clusterLabelKeys } from "../../core/config/cluster-settings.ts";
import type { Config } from "../../core/config/config.ts";
import * as s from "../../core/config/settings.ts";
import { listAt, textAt } from "../../core/json/json.ts";
import { severities } from "../../core/records/incident-status.ts";
import { prefixProblemPaths, uniqueNames } from "../checks.ts";
import { channel, checkRealZone, clock, name, weekdayList, zone } from "../kinds.ts";
import { checkKnownName } from "../suggestion.ts";
import { tracker } from "./tracker.ts";

const drillLengthPattern = "^[1-9][0-9]{0,2}(h([0-9]{1,3}m)?|m)([0-9]{1,3}s)?$";
const drillLength = (message: string, defaultLength: string) =>
  s.duration(message, { default: defaultLength, pattern: drillLengthPattern });

const drills = s.optional("Drills. Nobody can start one until a rule names `drill start`.", {
  defaultFor: drillLength("How long a drill lasts when the command names no duration.", "30m"),
  maxFor: drillLength("The longest drill.", "2h"),
  targets: s.optional("Times from the start of a drill.", {
    acknowledge: s.duration("Until somebody leads.", { default: "5m" }),
    diagnose: s.duration("Until somebody requests a change of the service.", { default: "10m" }),
    mitigate: s.duration("Until somebody has ended the fault.", { default: "15m" }),
    recover: s.duration("Until the pods are ready after that.", { default: "20m" }),
  }),
});

const severity = s.choice(severities);
const minutesPattern = "^[1-9][0-9]{0,3}(d([0-9]{1,4}h)?([0-9]{1,4}m)?|h([0-9]{1,4}m)?|m)([0-9]{1,4}s)?$";

const responseTime = s.kind(
  { type: "string", pattern: `${minutesPattern}|^next-business-day$`, examples: ["15m"] },
  (written): number | "next-business-day" =>
    written === "next-business-day" ? written : s.readSetting(s.duration(""), written),
);

const severityTimes = (respondWithin: string, updateEvery: string) =>
  s.optional("The times of this severity.", {
    respondWithin: responseTime(
      "How long it may be without a lead before the next schedule is called: a duration, or `next-business-day`.",
      { default: respondWithin },
    ),
    updateEvery: s.duration("When an update for stakeholders is overdue.", {
      default: updateEvery,
      pattern: minutesPattern,
    }),
  });

const item = s.object("An item.", ["title"], {
  title: s.text("What people see on its button.", { maxLength: 60 }),
  command: s.text("A command that reads, without the slash command. Without one, people tick the item by hand.", {
    examples: ["logs --grep error"],
  }),
});

const checklist = s.object("A checklist.", ["name", "items"], {
  name: name("The kind of incident.", { examples: ["service-down"] }),
  words: s.names("It is chosen when the title contains one of these. Otherwise the first checklist is."),
  items: s.list("Its items.", item, { minItems: 1, maxItems: 15 }),
});

const changes = { title: "What changed?", command: "changes" };
const events = { title: "Events", command: "events" };
const errors = { title: "Errors in the log", command: "logs --grep error" };

const checklists = [
  {
    name: "service-down",
    items: [{ title: "Are the pods up?", command: "status" }, changes, errors, events, { title: "Support is told" }],
  },
  {
    name: "performance",
    words: ["slow", "latency", "timeout", "throttl"],
    items: [
      { title: "CPU and memory", command: "top pods" },
      changes,
      { title: "Timeouts in the log", command: "logs --grep timeout" },
      { title: "Dependencies are checked" },
    ],
  },
  {
    name: "data-pipeline",
    words: ["pipeline", "job", "etl", "batch", "nightly"],
    items: [
      { title: "Which jobs failed?", command: "get jobs" },
      events,
      changes,
      { title: "Users of the data are told" },
    ],
  },
];

export const incidents = s.optional("Incidents. They work without this section.", {
  channel: channel(
    "Where incidents are announced. Default: where each was declared; for alerts and direct messages, the approvals channel.",
  ),
  updatesChannel: channel("Where stakeholders get updates. Default: where the incident was announced."),
  escalation: s.list(
    "Who is called. The first entry that fits the incident's namespace counts.",
    s.object("An escalation path.", ["schedules"], {
      namespaces: s.names("Default: all."),
      schedules: s.names(
        "From `onCall`. The first is called at once, and the next after each response time without a lead.",
      ),
    }),
    { default: [] },
  ),
  severities: s.optional("Response times and update intervals.", {
    P0: severityTimes("5m", "30m"),
    P1: severityTimes("15m", "1h"),
    P2: severityTimes("2h", "4h"),
    P3: severityTimes("next-business-day", "3d"),
  }),
  businessDays: s.optional("What `next-business-day` means.", {
    days: weekdayList("The business days.", { default: ["mon", "tue", "wed", "thu", "fri"] }),
    from: clock("When they begin, local time.", { default: "09:00" }),
  }),
  timeZone: zone("IANA time zone of business days and reports. Default: the policy's.", { check: checkRealZone }),
  archiveAfter: s.duration("How long a channel stays after its incident has ended.", { default: "3d" }),
  checklists: s.list("Checklists by kind of incident. They replace the built-in ones.", checklist, {
    default: checklists,
    check: uniqueNames("checklist"),
  }),
  tracker,
  drills,
  severityLabels: s.map(
    "Which severity an alert's label `severity` proposes. `P0` to `P3` always count; any other value is P2.",
    severity("A severity."),
    {
      default: { page: "P1", critical: "P1", info: "P3" },
    },
  ),
  alerts: s.object("Alertmanager's webhook, `POST /alertmanager`.", ["account", "tokenEnv"], {
    account: name("The account that opens these incidents and reads their evidence, from `accounts`.", {
      examples: ["alerts"],
    }),
    tokenEnv: s.variable(
      "The environment variable with the bearer token that Alertmanager sends: 16 characters or more.",
      { examples: ["ALERT_WEBHOOK_TOKEN"] },
    ),
    trusted: s.map(
      "Alerts, by name, that set this severity as a person would. Rules that relax approvals count no other alert.",
      severity("A severity."),
      { default: {} },
    ),
    clusters: s.names(
      "The clusters that its alerts can come from. With one, an alert without a cluster label belongs to it. Default: those of the `alertmanager` servers, or else all.",
      { examples: ["production"] },
    ),
    ...clusterLabelKeys,
  }),
});

/** `checkCommand` returns why a command is not read-only, or null. */
export function incidentProblems(
  config: Config,
  checkCommand: (command: string) => string | null = () => null,
): readonly s.Problem[] {
  const { alerts, escalation, checklists: lists } = config.incidents;
  const accounts = config.accounts.map((account) => account.name);
  const clusters = config.clusters.map((cluster) => cluster.name);
  const scheduleNames = listAt(config.file, "onCall", "schedules").map((entry) => textAt(entry, "name"));
  return prefixProblemPaths(
    ["incidents"],
    [
      ...(alerts === undefined ? [] : checkKnownName(["alerts", "account"], "account", alerts.account, accounts)),
      ...(alerts?.clusters ?? []).flatMap((cluster) =>
        checkKnownName(["alerts", "clusters"], "cluster", cluster, clusters),
      ),
      ...Object.entries(alerts?.clusterAliases ?? {}).flatMap(([value, cluster]) =>
        checkKnownName(["alerts", "clusterAliases", value], "cluster", cluster, clusters),
      ),
      ...escalation.flatMap(({ schedules }, index) =>
        schedules.flatMap((schedule) =>
          checkKnownName(["escalation", index, "schedules"], "schedule", schedule, scheduleNames),
        ),
      ),
      ...lists.flatMap(({ items }, list) =>
        items.flatMap(({ command = "" }, index) => {
          const message = command === "" ? null : checkCommand(command);
          return message === null
            ? []
            : [{ path: ["checklists", list, "items", index, "command"], message, actual: command }];
        }),
      ),
    ],
  );
}
