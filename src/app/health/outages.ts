// Decides which outages to announce and to end, from the announced ones, which all processes share.
import { componentName } from "../../core/ports/health.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { type ComponentState, hasLasted, notifyAfterMs } from "./transitions.ts";

/** An announced outage whose end is not announced yet. Times are in ms. */
export type Outage = {
  readonly title: string;
  readonly since: number;
  /** The outbox key of its notice; null if that was withdrawn unsent. */
  readonly notice: string | null;
  /** When each process that finds the component down has last said so. */
  readonly seenBy: { readonly [runner: string]: number };
  /** When the last of them found it working again. */
  readonly until: number;
};

/** By the component's name. */
export type Outages = { readonly [name: string]: Outage };

export interface Observer {
  readonly runner: string;
  readonly now: number;
  /** No other process has the store, so the others in `seenBy` have ended. */
  readonly isAlone: boolean;
}

export interface OutageEnd {
  readonly title: string;
  readonly since: number;
  /** Null for a cluster that was removed from the configuration. */
  readonly until: number | null;
}

export interface OutageUpdate {
  readonly outages: Outages;
  readonly begun: readonly ComponentState[];
  /** The outbox key for the notice of `begun`. */
  readonly notice: string;
  readonly ended: readonly OutageEnd[];
}

/** Each change of a setting makes the replicas read theirs again, so a process says it seldom. */
const repeatAfterMs = minuteMs;
/** A replica that has been silent for this long is gone. */
const silentMs = 2.5 * minuteMs;

/** No other row's key may begin so, or that row would be withdrawn too. */
const noticePrefix = "component-down:";

/** The components that an outbox row announces as down. Empty for any other row. */
export function namesInNotice(key: string): readonly string[] {
  return key.startsWith(noticePrefix) ? key.slice(key.indexOf(" ") + 1).split(",") : [];
}

/** Whether a running process finds the component down. */
export function isStillSeen({ seenBy }: Outage, { runner, now, isAlone }: Observer): boolean {
  return isAlone ? runner in seenBy : Object.values(seenBy).some((at) => now - at < silentMs);
}

/** Pure. An outage ends when no process has found the component down for a while, whichever of them announced it. */
export function updateOutages(before: Outages, parts: readonly ComponentState[], observer: Observer): OutageUpdate {
  const { now } = observer;
  const isUnannounced = (part: ComponentState): boolean => (before[componentName(part)]?.notice ?? null) === null;
  const due = parts.filter((part) => part.problem !== null && hasLasted(part, now) && isUnannounced(part));
  const begun = due.map((part) => ({ ...part, since: before[componentName(part)]?.since ?? part.since }));
  const notice = `${noticePrefix}${now} ${begun.map(componentName).join(",")}`;

  const announced: Record<string, Outage> = { ...before };
  for (const part of begun) {
    const { title, since } = part;
    const name = componentName(part);
    announced[name] = { title, since, seenBy: {}, until: since, ...before[name], notice };
  }

  const outages: Record<string, Outage> = {};
  const ended: OutageEnd[] = [];
  for (const [name, stored] of Object.entries(announced)) {
    const part = parts.find((one) => componentName(one) === name);
    const outage = part === undefined ? stored : withObservation(stored, part, observer);
    const end = isStillSeen(outage, observer) ? null : findEnd({ name, outage, part }, now);
    if (end === null) outages[name] = outage;
    else ended.push(end);
  }
  return { outages, begun, notice, ended };
}

function withObservation(outage: Outage, part: ComponentState, { runner, now, isAlone }: Observer): Outage {
  const { [runner]: saidAt, ...others } = outage.seenBy;
  if (part.problem === null) {
    if (saidAt === undefined) return outage;
    return { ...outage, seenBy: others, until: Math.max(outage.until, part.since) };
  }

  if (saidAt !== undefined && (isAlone || now - saidAt < repeatAfterMs)) return outage;
  const running = Object.entries(others).filter(([, at]) => !isAlone && now - at < silentMs);
  return { ...outage, seenBy: { ...Object.fromEntries(running), [runner]: now } };
}

interface Unseen {
  readonly name: string;
  readonly outage: Outage;
  readonly part: ComponentState | undefined;
}

function findEnd({ name, outage, part }: Unseen, now: number): OutageEnd | null {
  const { title, since } = outage;
  // Any other component is missing only until its check gets an answer.
  if (part === undefined) return name.startsWith("cluster:") ? { title, since, until: null } : null;

  const until = Math.max(outage.until, part.since, ...Object.values(outage.seenBy));
  return hasLasted(part, now) && now - until >= notifyAfterMs ? { title, since, until } : null;
}
