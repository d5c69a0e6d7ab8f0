// The one list of the bot's parts and of the states in which it refuses changes. From it follow `/readyz`, the metrics, the log,
// `doctor`, `status` in Slack, what operators are told, and which alert and runbook each has.
//
// A freeze is not among them: the policy refuses then, in some places, and `freezes` says where.
import type { PartKind } from "./ports/health.ts";
import type { Refusal } from "./refusal.ts";

export interface PartOfList {
  readonly title: string;
  /** What the title is while it is not well. */
  readonly state: string;
  /** Whether changes are refused while it is not well. */
  readonly stops: boolean;
  /** The alert, and the runbook of the same name in docs/operate/alerts.md. */
  readonly alert: string;
  /** Whether `/readyz` answers 503 for it. */
  readonly unready: boolean;
  /** Whether it may be down for a moment, which is nobody's news: a connection that is opened anew. */
  readonly blinks: boolean;
  /** Whether the audit channel is told of it as it happens, by an event or a message of its own. */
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
    // What stops is what needs them, and each of their refusals says so.
    ...{ ...away, title: "Outside systems", state: "do not all answer", stops: false, unready: false },
    alert: "CountersignSystemAway",
  },
  queue: {
    // Without it all is done from the store, and no replica may be taken out for it.
    ...{ ...away, title: "The queue between replicas", stops: false, unready: false },
    alert: "CountersignJobsLate",
  },
};

/** Where the runbook stands. */
export const runbookOf = (kind: PartKind): string => `docs/operate/alerts.md#${partList[kind].alert.toLowerCase()}`;

/** Why each change is refused now, whatever it is, by the part that is to blame. */
export type Refusing = Readonly<
  Record<Extract<PartKind, "record" | "checkpoints" | "clock" | "store" | "restart">, () => Refusal | null>
>;

/** The reason that a person is told. */
export function firstRefusal(refusing: Refusing): Refusal | null {
  for (const refusal of Object.values(refusing)) {
    const why = refusal();
    if (why !== null) return why;
  }
  return null;
}
