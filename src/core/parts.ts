// Lists the bot's components and the states in which it refuses changes.
// `/readyz`, the metrics, the log, `doctor`, `status` in Slack, operator notifications, alerts and their runbooks all
// derive from this list.
// Freezes are not here: the policy enforces them in some scopes, and `freezes` lists them.
import type { PartKind } from "./ports/health.ts";
import type { Refusal } from "./refusal.ts";

export interface PartOfList {
  readonly title: string;
  /** Completes the title while the component is unhealthy, such as "is down". */
  readonly state: string;
  /** Whether changes are refused while it is unhealthy. */
  readonly stops: boolean;
  /** The alert, and the runbook of the same name in docs/operate/alerts.md. */
  readonly alert: string;
  /** Whether `/readyz` answers 503 for it. */
  readonly unready: boolean;
  /** Whether short outages, such as a reconnect, are normal and not reported. */
  readonly blinks: boolean;
  /** Whether the audit channel already hears of it, through an event or a message of its own. */
  readonly isToldThere: boolean;
}

const away = { state: "is down", stops: true, unready: true, blinks: false, isToldThere: false };

export const partList: Readonly<Record<PartKind, PartOfList>> = {
  store: { ...away, title: "The store", blinks: true, alert: "CountersignStoreAway" },
  record: { ...away, title: "The audit log", state: "is locked", alert: "CountersignRecordSealed" },
  checkpoints: { ...away, title: "Checkpoints", state: "are not kept", alert: "CountersignCheckpointOld" },
  clock: {
    ...away,
    title: "The machine's clock",
    state: "is wrong",
    isToldThere: true,
    alert: "CountersignClockWrong",
  },
  restart: { ...away, title: "Accepted settings", state: "wait for a restart", alert: "CountersignRestartNeeded" },
  halt: {
    // A person's decision, and no fault.
    ...{ ...away, title: "All changes", state: "are halted", unready: false, isToldThere: true },
    alert: "CountersignHalted",
  },
  "halt-agents": {
    ...{ ...away, title: "Agents", state: "are halted", stops: false, unready: false, isToldThere: true },
    alert: "CountersignHalted",
  },
  slack: { ...away, title: "The connection to Slack", blinks: true, alert: "CountersignSlackAway" },
  token: { ...away, title: "The bot's token for Slack", state: "is refused", alert: "CountersignSlackAway" },
  inbound: {
    // A replica that gets no requests because it is not ready could never become ready again.
    ...{ ...away, title: "The way from Slack to the bot", unready: false },
    alert: "CountersignSlackAway",
  },
  cluster: { ...away, title: "Cluster", state: "is unreachable", blinks: true, alert: "CountersignClusterAway" },
  jobs: { ...away, title: "Jobs", state: "are late", stops: false, alert: "CountersignJobsLate" },
  messages: { ...away, title: "Sending to Slack", state: "is late", stops: false, alert: "CountersignMessagesLate" },
  systems: {
    // Only the commands that need such a system fail, and their refusals say so.
    ...{ ...away, title: "Outside systems", state: "do not all answer", stops: false, unready: false },
    alert: "CountersignSystemAway",
  },
  queue: {
    // Without the queue, jobs run from the store, so no replica may be taken out of service.
    ...{ ...away, title: "The queue between replicas", stops: false, unready: false },
    alert: "CountersignJobsLate",
  },
};

/** Returns the link to the component's runbook. */
export const runbookOf = (kind: PartKind): string => `docs/operate/alerts.md#${partList[kind].alert.toLowerCase()}`;

/** For each component, a check that returns why it blocks all changes, or null. */
export type Refusing = Readonly<
  Record<Extract<PartKind, "record" | "checkpoints" | "clock" | "store" | "restart">, () => Refusal | null>
>;

/** Returns the first refusal, which is the one that people see. */
export function firstRefusal(refusing: Refusing): Refusal | null {
  for (const refusal of Object.values(refusing)) {
    const why = refusal();
    if (why !== null) return why;
  }
  return null;
}
