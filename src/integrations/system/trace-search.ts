// Finds failed and slow traces in any trace system.
// No system sorts by duration, so each is queried for slower and slower traces, which are sorted here.

import { distinctBy } from "../../core/lists.ts";
import type { LogSearchResult } from "../../core/ports/log-search.ts";
import type { FoundTrace, FoundTraces, Span, TraceSearch, TraceSearchQuery } from "../../core/ports/trace-search.ts";
import { isRefusal, type Refusal, refuseValue } from "../../core/refusal.ts";
import { redactLog } from "../../core/secrets/secrets.ts";
import { groupIntoTraces, isSpanInScope, namespaceKey, type StoredSpan, type Trace } from "./trace-spans.ts";

export interface TraceSystemQuery extends TraceSearchQuery {
  /** The attributes that a span of the service must have: its namespace and its cluster. */
  readonly attributes: Readonly<Record<string, string>>;
  /** Only traces in which a span of the service took at least this long; 0 for any. */
  readonly minMs: number;
  /** Only those in which a span of the service failed. */
  readonly isFailed: boolean;
  /** The most traces to return, newest first. */
  readonly max: number;
}

/** The adapter of one trace system. It builds the query. */
export interface TraceSystem {
  /** The display name. */
  readonly title: string;
  services: TraceSearch["services"];
  /** Returns all spans that the system gives. Some may not match the query. */
  search(query: TraceSystemQuery): Promise<LogSearchResult<readonly StoredSpan[]> | Refusal>;
  /** For systems whose search returns only the matching spans: fetches one whole trace. */
  whole?(id: string): Promise<LogSearchResult<readonly StoredSpan[]> | Refusal>;
  page(trace: Trace): string | null;
  /** Converts a name to the system's own spelling, if it changes names. */
  named?(name: string): string;
}

const maxPerSearch = 40;
/** These limits are tried in turn until an answer is small enough, if the server does not filter for failed traces. */
const maxUnfiltered = [1_000, 200];
const sampledTraces = 5;
/** Each search leaves about an eighth of the traces. */
const maxSearches = 5;

interface SearchResult extends LogSearchResult<readonly Trace[]> {
  /** Whether the result is certainly complete. */
  readonly isAll: boolean;
  /** Whether the server sent traces that do not have what was asked for. */
  readonly isUnfiltered?: boolean;
}

/** Only `createTraceSearch` can make one, so no system goes without its checks. */
const checked: unique symbol = Symbol("checked");

export interface Traces extends TraceSearch {
  readonly [checked]: true;
  /** For `doctor`: the spans of a few of a service's traces, of any namespace and cluster. */
  sample(
    service: string,
    range: Pick<TraceSearchQuery, "fromMs" | "untilMs">,
  ): Promise<readonly StoredSpan[] | Refusal>;
}

export function createTraceSearch(system: TraceSystem): Traces {
  return {
    [checked]: true,
    async services(range) {
      const services = await system.services(range);
      // Jaeger gives them in another order each time.
      return isRefusal(services) ? services : services.toSorted();
    },
    async sample(service, range) {
      const place = { service, operation: null, namespace: null, cluster: null, attributes: {} };
      const answer = await system.search({ ...place, ...range, minMs: 0, isFailed: false, max: sampledTraces });
      if (isRefusal(answer)) return answer;
      const [first] = answer.found;
      const whole = (first && (await system.whole?.(first.traceId))) ?? answer;
      return isRefusal(whole) ? whole : whole.found;
    },
    async find(given, max) {
      const { service, operation, namespace } = given;
      if (namespace !== null && !/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(namespace))
        return refuseValue(namespace, `“${namespace}” is not the name of a namespace.`, "Write it as -n NAMESPACE.");
      const toSystemName = (name: string): string => system.named?.(name) ?? name;
      const sought = {
        ...given,
        service: toSystemName(service),
        operation: operation === null ? null : toSystemName(operation),
      };
      const [failed, slow] = await Promise.all([
        read(system, { ...sought, minMs: 0, isFailed: true }),
        findSlowest(system, sought, max),
      ]);
      if (isRefusal(failed)) return failed;
      if (isRefusal(slow)) return slow;
      return buildFoundTraces(system, sought, { failed, slow, max });
    },
  };
}

async function buildFoundTraces(
  system: TraceSystem,
  query: TraceSearchQuery,
  { failed, slow, max }: { readonly failed: SearchResult; readonly slow: SearchResult; readonly max: number },
): Promise<FoundTraces> {
  const all = distinctBy([...slow.found, ...failed.found], (trace) => trace.id);
  const newest = all.toSorted((a, b) => b.span.startMs - a.span.startMs);
  const failedTraces = newest.filter(({ span }) => span.hasFailed);
  const others = newest.filter(({ span }) => !span.hasFailed).toSorted((a, b) => b.span.tookMs - a.span.tookMs);
  const warnings = new Set([...failed.warnings, ...slow.warnings]);
  const loadWholeTrace = async (trace: Trace): Promise<readonly FoundTrace[]> => {
    const whole = (await system.whole?.(trace.id)) ?? { found: [], warnings: [] };
    for (const message of isRefusal(whole) ? [whole.message] : whole.warnings) warnings.add(message);
    const hasWholeTrace = !isRefusal(whole) && whole.found.length > 0;
    const traces = hasWholeTrace ? groupIntoTraces(whole.found, query) : [trace];
    if (traces.length === 0) warnings.add(leftOutWarning(system, query));
    return traces.map((found) => redactTrace({ ...found, page: system.page(found) }));
  };
  const first = async (traces: readonly Trace[]): Promise<readonly FoundTrace[]> =>
    (await Promise.all(traces.slice(0, max).map(loadWholeTrace))).flat();
  const [failedFirst, slowFirst] = await Promise.all([first(failedTraces), first(others)]);
  return {
    failed: failedFirst,
    failedCount: failedTraces.length,
    slow: slowFirst,
    hasMoreFailed: !failed.isAll,
    hasSlower: !slow.isAll,
    warnings: [...warnings].map(redactLog),
  };
}

/** A span's name may be a whole address or statement. */
function redactTrace(trace: FoundTrace): FoundTrace {
  const redactSpan = (span: Span): Span => ({ ...span, service: redactLog(span.service), name: redactLog(span.name) });
  const span = redactSpan(trace.span);
  return { ...trace, span, cause: trace.cause === trace.span ? span : redactSpan(trace.cause) };
}

/** A search returns the newest traces. If there are more, it is repeated for those at least as slow as the slowest so far. */
async function findSlowest(system: TraceSystem, query: TraceSearchQuery, max: number): Promise<SearchResult | Refusal> {
  const found = new Map<string, Trace>();
  const warnings: string[] = [];
  const answer = (isAll: boolean): SearchResult => ({ found: [...found.values()], warnings, isAll });
  let minMs = 0;
  for (let searches = 0; searches < maxSearches; searches += 1) {
    const more = await read(system, { ...query, minMs, isFailed: false });
    if (isRefusal(more)) return more;
    for (const trace of more.found) found.set(trace.id, trace);
    warnings.push(...more.warnings);
    if (more.isAll) return answer(true);
    const times = [...found.values()].map(({ span }) => span.tookMs);
    const next = times.toSorted((a, b) => b - a)[max - 1] ?? 0;
    if (next <= minMs) break;
    minMs = next;
  }
  return answer(false);
}

type Search = Omit<TraceSystemQuery, "max" | "attributes">;

/** Jaeger and Zipkin take one value for an attribute, so each value of the cluster label has its own search. */
async function read(system: TraceSystem, search: Search): Promise<SearchResult | Refusal> {
  const { namespace, cluster } = search;
  const inNamespace = namespace === null ? {} : { [namespaceKey]: namespace };
  const attributeSets = cluster?.values.map((value) => ({ ...inNamespace, [cluster.label]: value })) ?? [inNamespace];
  const answers = await Promise.all(
    attributeSets.map((attributes) => readWithUnfilteredFallback(system, { ...search, attributes })),
  );
  const reads = answers.flatMap((answer) => (isRefusal(answer) ? [] : [answer]));
  return (
    answers.find((answer) => isRefusal(answer)) ?? {
      found: reads.flatMap(({ found }) => found),
      warnings: reads.flatMap(({ warnings }) => warnings),
      isAll: reads.every(({ isAll }) => isAll),
    }
  );
}

/** Jaeger before 2.19 ignores the attributes of a search, and so sends the newest traces, failed or not. */
async function readWithUnfilteredFallback(
  system: TraceSystem,
  query: Omit<TraceSystemQuery, "max">,
): Promise<SearchResult | Refusal> {
  const first = await readWithinSizeLimit(system, query);
  if (isRefusal(first) || first.isAll || !query.isFailed || first.isUnfiltered !== true) return first;
  let read = first;
  for (const max of maxUnfiltered) {
    const more = await readOnce(system, { ...query, max });
    if (isRefusal(more)) continue;
    read = more;
    break;
  }
  const warning = `${system.title} does not choose the failed traces itself, so only the newest were looked at. Jaeger does from version 2.19 on.`;
  return read.isAll ? read : { ...read, warnings: [...read.warnings, warning] };
}

/** If the response is too large, retries with fewer traces, down to the newest alone. */
async function readWithinSizeLimit(
  system: TraceSystem,
  query: Omit<TraceSystemQuery, "max">,
): Promise<SearchResult | Refusal> {
  for (let max = maxPerSearch; ; max = Math.ceil(max / 10)) {
    const read = await readOnce(system, { ...query, max });
    if (max <= 1 || !isRefusal(read) || read.cause !== "answer-too-large") return read;
  }
}

async function readOnce(system: TraceSystem, query: TraceSystemQuery): Promise<SearchResult | Refusal> {
  const answer = await system.search(query);
  if (isRefusal(answer)) return answer;
  const count = (fits: (span: StoredSpan) => boolean): number =>
    new Set(answer.found.filter(fits).map(({ traceId }) => traceId)).size;
  const [given, readableCount] = [count(() => true), count((span) => isSpanInScope(span, query))];
  return {
    found: groupIntoTraces(answer.found, query),
    warnings: [...answer.warnings, ...(readableCount < given ? [leftOutWarning(system, query)] : [])],
    isAll: given < query.max,
    isUnfiltered: readableCount < given || (query.isFailed && count(({ hasFailed }) => hasFailed) < given),
  };
}

function leftOutWarning({ title }: TraceSystem, { namespace, cluster }: TraceSearchQuery): string {
  const place = [...(namespace === null ? [] : ["namespace"]), ...(cluster === null ? [] : ["cluster"])].join(" or ");
  return `Some traces were left out: ${title} sent traces of another ${place}, or traces that name none.`;
}

/** A trace system is healthy if it lists its services. */
export async function checkServices(port: Traces): Promise<Refusal | null> {
  const services = await port.services();
  return isRefusal(services) ? services : null;
}
