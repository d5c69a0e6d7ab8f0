// Generates traces of the sample shop for fakes: one for each minute of the requested time range.

import { minuteMs } from "../../../src/core/time/duration.ts";
import type { FakeSystemCall } from "./fake.ts";
import { sampleCluster } from "./sample-logs.ts";

export interface SampleSpan {
  readonly traceId: string;
  readonly id: string;
  /** "" for the first one. */
  readonly parentId: string;
  readonly service: string;
  readonly namespace: string;
  readonly name: string;
  readonly startMs: number;
  readonly ms: number;
  readonly hasFailed: boolean;
}

export interface SampleTraceQuery {
  readonly service: string;
  /** "" is any. */
  readonly operation: string;
  readonly namespace: string;
  readonly cluster: string;
  readonly minMs: number;
  /** null: either. */
  readonly hasFailed: boolean | null;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly max: number;
  readonly trouble?: FakeSystemCall["trouble"];
}

interface MadeUp {
  readonly service: string;
  readonly namespace?: string;
  readonly name: string;
  readonly ms: number;
  readonly hasFailed?: boolean;
  readonly below?: readonly MadeUp[];
}

const charge = (ms: number): MadeUp => ({ service: "payments", name: "POST /charge", ms });
const order = (ms: number, below: readonly MadeUp[]): MadeUp => ({
  service: "checkout",
  name: "POST /orders",
  ms,
  below,
});
const accounts: MadeUp = { service: "postgres", namespace: "data", name: "UPDATE accounts", ms: 2_900 };

/** By the minutes before the end; all others are quick. */
const special = new Map<number, MadeUp>([
  [4, { ...order(1_250, [{ ...charge(1_200), hasFailed: true }]), hasFailed: true }],
  [9, { ...order(310, [{ ...charge(290), hasFailed: true }]), hasFailed: true }],
  [52, order(2_410, [charge(90), { service: "checkout", name: "SELECT orders", ms: 2_200 }])],
  [170, order(3_100, [{ ...charge(3_000), below: [accounts] }])],
]);
const quick = (minute: number): MadeUp =>
  minute % 2 === 0 ? order(80 + minute, [charge(30)]) : { service: "search", name: "GET /search", ms: 20 + minute };

/** As the logs of release 42 tell it: payments is never reached. */
function brokenOrder(minute: number): MadeUp {
  const ms = 280 + ((minute * 7) % 90);
  const handshake = { service: "checkout", name: "payment gateway handshake", ms, hasFailed: true };
  return { ...order(ms + 20, [handshake]), hasFailed: true };
}

/** During the sample cluster's outage a third of the orders fail, as in the metrics, and nothing else does. */
function requestAt(minute: number, startMs: number, trouble: FakeSystemCall["trouble"]): MadeUp {
  const usual = special.get(minute) ?? quick(minute);
  if (trouble === undefined) return usual;
  const isBroken = startMs >= trouble.fromMs && (trouble.untilMs === null || startMs < trouble.untilMs);
  if (isBroken && minute % 4 === 1) return brokenOrder(minute);
  return usual.hasFailed === true ? quick(minute) : usual;
}

export const sampleServices = ["checkout", "payments", "postgres", "search"] as const;

/** The newest first. */
export function sampleTraces({
  fromMs,
  untilMs,
  trouble,
}: Pick<SampleTraceQuery, "fromMs" | "untilMs" | "trouble">): readonly SampleSpan[][] {
  return Array.from({ length: Math.floor((untilMs - fromMs) / minuteMs) }, (_, index) => {
    const startMs = untilMs - (index + 1) * minuteMs;
    const id = Math.floor(startMs / 1_000).toString(16);
    const ids = { traceId: id.padStart(32, "0"), id: id.padStart(16, "0"), parentId: "" };
    return [...spansOf(requestAt(index + 1, startMs, trouble), ids, startMs)];
  });
}

type SpanAsked = Omit<SampleTraceQuery, "fromMs" | "untilMs" | "max">;

export function isLike(
  span: SampleSpan,
  { service, namespace, cluster, operation, minMs, hasFailed }: SpanAsked,
): boolean {
  return (
    sampleCluster === (cluster || sampleCluster) &&
    span.service === service &&
    span.name === (operation || span.name) &&
    span.namespace === (namespace || span.namespace) &&
    span.ms >= minMs &&
    span.hasFailed === (hasFailed ?? span.hasFailed)
  );
}

/** The traces in which one span meets all criteria, as real servers search. */
export function tracesLike(asked: SampleTraceQuery): readonly SampleSpan[][] {
  return sampleTraces(asked)
    .filter((trace) => trace.some((span) => isLike(span, asked)))
    .slice(0, asked.max);
}

function spansOf(
  { service, namespace = "shop", name, ms, hasFailed = false, below = [] }: MadeUp,
  ids: Pick<SampleSpan, "traceId" | "id" | "parentId">,
  startMs: number,
  depth = 0,
): readonly SampleSpan[] {
  const { traceId, id } = ids;
  const inner = below.flatMap((one, index) => {
    const own = `${id.slice(0, depth)}${index + 1}${id.slice(depth + 1)}`;
    return spansOf(one, { traceId, id: own, parentId: id }, startMs, depth + 1);
  });
  return [{ ...ids, service, namespace, name, startMs, ms, hasFailed }, ...inner];
}
