// Finds the span that failed or took longest in a trace, for any trace system.
import type { FoundTrace, Span, TraceSearchQuery } from "../../core/ports/trace-search.ts";

/** A span as a trace system returns it. */
export interface StoredSpan extends Span {
  readonly traceId: string;
  readonly id: string;
  readonly parentId: string;
  /** One of its attributes or tags, as the server sent it; "" where it has none. Never copied from the query. */
  readonly attribute: (key: string) => string;
}

export type Trace = Omit<FoundTrace, "page">;

/** The attribute or tag that holds a span's namespace. */
export const namespaceKey = "k8s.namespace.name";

type TraceFilter = Pick<TraceSearchQuery, "service" | "operation" | "namespace" | "cluster">;

export function isSpanInScope({ attribute }: StoredSpan, { namespace, cluster }: TraceFilter): boolean {
  const isInCluster = cluster?.values.includes(attribute(cluster.label)) ?? true;
  return isInCluster && (namespace === null || attribute(namespaceKey) === namespace);
}

/** Ignores spans of other namespaces and clusters, whatever the server returned. */
export function groupIntoTraces(spans: readonly StoredSpan[], filter: TraceFilter): readonly Trace[] {
  const { service, operation } = filter;
  const readable = spans.filter((span) => isSpanInScope(span, filter));
  return [...Map.groupBy(readable, ({ traceId }) => traceId)].flatMap(([id, all]) => {
    const serviceSpans = all.filter((span) => span.service === service && span.name === (operation ?? span.name));
    const span = longestSpan(serviceSpans.filter(({ hasFailed }) => hasFailed)) ?? longestSpan(serviceSpans);
    return span === undefined ? [] : [{ id, span, cause: findCauseSpan(span, all) }];
  });
}

function findCauseSpan(span: StoredSpan, all: readonly StoredSpan[]): StoredSpan {
  const childrenById = Map.groupBy(all, ({ parentId }) => parentId);
  // A span that is its own ancestor is bad data, and must not cause an endless loop.
  const seen = new Set<StoredSpan>();
  let cause = span;
  for (let next: StoredSpan | undefined = span; next !== undefined && !seen.has(next);) {
    cause = next;
    seen.add(cause);
    const { id, hasFailed, tookMs } = cause;
    const candidates = (childrenById.get(id) ?? []).filter((child) =>
      hasFailed ? child.hasFailed : child.tookMs > tookMs / 2,
    );
    next = longestSpan(candidates);
  }
  return cause;
}

const longestSpan = (spans: readonly StoredSpan[]): StoredSpan | undefined =>
  spans.toSorted((a, b) => b.tookMs - a.tookMs)[0];
