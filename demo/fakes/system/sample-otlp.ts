// Formats a sample span as OpenTelemetry JSON, for the fakes of trace systems.
import { sampleCluster } from "./sample-logs.ts";
import type { SampleSpan } from "./sample-traces.ts";

/** The parts of the format that differ between servers. */
export interface OtlpWriting {
  readonly id: (hex: string) => string;
  readonly failed: unknown;
}

export function sampleAttributes({ service, namespace }: SampleSpan): readonly { readonly key: string }[] {
  const all = { "service.name": service, "k8s.namespace.name": namespace, cluster: sampleCluster };
  return Object.entries(all).map(([key, stringValue]) => ({ key, value: { stringValue } }));
}

export function resourceSpansOf(span: SampleSpan, { id, failed }: OtlpWriting): unknown {
  const { name, startMs, ms, hasFailed } = span;
  const written = {
    traceId: id(span.traceId),
    spanId: id(span.id),
    parentSpanId: id(span.parentId),
    name,
    startTimeUnixNano: `${startMs}000000`,
    endTimeUnixNano: `${startMs + ms}000000`,
    status: hasFailed ? { code: failed } : {},
  };
  return {
    resource: { attributes: sampleAttributes(span) },
    scopeSpans: [{ spans: [written] }],
  };
}
