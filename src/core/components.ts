// Lists the bot's components and the states in which it refuses changes.
// `/readyz`, the metrics, the log, `doctor`, `status` in Slack, operator notifications, alerts and their runbooks all
// derive from this list.
// Freezes are not here: the policy enforces them in some scopes, and `freezes` lists them.
import type { ComponentKind } from "./ports/health.ts";
import type { Refusal } from "./refusal.ts";

export interface ComponentInfo {
  readonly title: string;
  /** Completes the title while the component is unhealthy, such as "is down". */
  readonly state: string;
  /** Whether changes are refused while it is unhealthy. */
  readonly blocksChanges: boolean;
  /** The alert, and the runbook of the same name in docs/operate/alerts.md. */
  readonly alert: string;
  /** Whether `/readyz` answers 503 for it. */
  readonly unready: boolean;
  /** Whether short outages, such as a reconnect, are normal and not reported. */
  readonly toleratesShortOutage: boolean;
  /** Whether an event or a separate message already reports it in the audit channel. */
  readonly isReportedInAuditChannel: boolean;
}

const downDefaults = {
  state: "is down",
  blocksChanges: true,
  unready: true,
  toleratesShortOutage: false,
  isReportedInAuditChannel: false,
};

export const componentCatalog: Readonly<Record<ComponentKind, ComponentInfo>> = {
  store: { ...downDefaults, title: "The store", toleratesShortOutage: true, alert: "CountersignStoreAway" },
  restore: { ...downDefaults, title: "The restore", state: "waits to be accepted", alert: "CountersignRestored" },
  record: { ...downDefaults, title: "The audit log", state: "is locked", alert: "CountersignRecordSealed" },
  checkpoints: { ...downDefaults, title: "Checkpoints", state: "are not kept", alert: "CountersignCheckpointOld" },
  clock: {
    ...downDefaults,
    title: "The machine's clock",
    state: "is wrong",
    isReportedInAuditChannel: true,
    alert: "CountersignClockWrong",
  },
  restart: {
    ...downDefaults,
    title: "Accepted settings",
    state: "wait for a restart",
    alert: "CountersignRestartNeeded",
  },
  halt: {
    // A halt is a person's decision, not a fault.
    ...downDefaults,
    title: "All changes",
    state: "are halted",
    unready: false,
    isReportedInAuditChannel: true,
    alert: "CountersignHalted",
  },
  "halt-agents": {
    ...downDefaults,
    title: "Agents",
    state: "are halted",
    blocksChanges: false,
    unready: false,
    isReportedInAuditChannel: true,
    alert: "CountersignHalted",
  },
  slack: {
    // Without an endpoint, a cluster could not ask the webhook, and nobody could reach the web page.
    ...downDefaults,
    title: "The connection to Slack",
    unready: false,
    toleratesShortOutage: true,
    alert: "CountersignSlackAway",
  },
  token: { ...downDefaults, title: "The bot's token for Slack", state: "is refused", alert: "CountersignSlackAway" },
  inbound: {
    // A replica that gets no requests because it is not ready could never become ready again.
    ...downDefaults,
    title: "The way from Slack to the bot",
    unready: false,
    alert: "CountersignSlackAway",
  },
  cluster: {
    ...downDefaults,
    title: "Cluster",
    state: "is unreachable",
    toleratesShortOutage: true,
    alert: "CountersignClusterAway",
  },
  jobs: { ...downDefaults, title: "Jobs", state: "are late", blocksChanges: false, alert: "CountersignJobsLate" },
  messages: {
    ...downDefaults,
    title: "Sending to Slack",
    state: "is late",
    blocksChanges: false,
    alert: "CountersignMessagesLate",
  },
  systems: {
    // Only the commands that need such a system fail, and their refusals say so.
    ...downDefaults,
    title: "Outside systems",
    state: "do not all answer",
    blocksChanges: false,
    unready: false,
    alert: "CountersignSystemAway",
  },
  queue: {
    // Without the queue, jobs run from the store, so no replica may be taken out of service.
    ...downDefaults,
    title: "The queue between replicas",
    blocksChanges: false,
    unready: false,
    alert: "CountersignJobsLate",
  },
};

/** Returns the link to the component's runbook. */
export const componentRunbookLink = (kind: ComponentKind): string =>
  `docs/operate/alerts.md#${componentCatalog[kind].alert.toLowerCase()}`;

/** For each component, a check that returns why it blocks all changes, or null. */
export type ChangeBlockers = Readonly<
  Record<
    Extract<ComponentKind, "restore" | "record" | "checkpoints" | "clock" | "store" | "restart">,
    () => Refusal | null
  >
>;

/** Returns the first refusal, which is the one that people see. */
export function firstRefusal(blockers: ChangeBlockers): Refusal | null {
  for (const refusal of Object.values(blockers)) {
    const why = refusal();
    if (why !== null) return why;
  }
  return null;
}
