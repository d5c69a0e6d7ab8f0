// Parses spans from OpenTelemetry's JSON format.
// Source: opentelemetry.io/docs/specs/otlp, “JSON Protobuf Encoding”.
import { at, type Json, listAt, textAt } from "../../core/json/json.ts";
import type { StoredSpan } from "./trace-spans.ts";

const [serverKind, clientKind] = [2, 3];

/** Takes OTLP's `resourceSpans` list. */
export function parseSpans(resourceSpans: readonly Json[]): readonly StoredSpan[] {
  const spans = resourceSpans.flatMap((resource) => {
    const attribute = parseAttributes(at(resource, "resource"));
    const origin = { service: attribute("service.name"), attribute };
    return listAt(resource, "scopeSpans").flatMap((scope) =>
      listAt(scope, "spans").map((span) => ({ ...parseSpan(span), ...origin, kind: at(span, "kind") })),
    );
  });
  // Zipkin's libraries give both sides of a call one id. The caller gets its own, and becomes the parent.
  const idsOf = (wanted: number) =>
    new Set(spans.filter(({ kind }) => kind === wanted).map(({ traceId, id }) => traceId + id));
  const sides = [clientKind, serverKind].map(idsOf);
  return spans.map(({ kind, ...span }) => {
    if (!sides.every((ids) => ids.has(span.traceId + span.id))) return span;
    const callerId = `${span.id} caller`;
    return kind === clientKind ? { ...span, id: callerId } : { ...span, parentId: callerId };
  });
}

export function parseAttributes(owner: Json | undefined): StoredSpan["attribute"] {
  const attributes = listAt(owner, "attributes");
  return (key) =>
    textAt(
      attributes.find((entry) => textAt(entry, "key") === key),
      "value",
      "stringValue",
    );
}

function parseSpan(span: Json): Omit<StoredSpan, "service" | "attribute"> {
  const [start, end] = [nanosecondsAt(span, "startTimeUnixNano"), nanosecondsAt(span, "endTimeUnixNano")];
  return {
    traceId: textAt(span, "traceId"),
    id: textAt(span, "spanId"),
    parentId: textAt(span, "parentSpanId"),
    name: textAt(span, "name"),
    startMs: toMs(start),
    tookMs: toMs(end > start ? end - start : 0n),
    hasFailed: errorStatuses.includes(at(span, "status", "code") ?? null),
  };
}

/** The error status, by its number or by its name as Tempo writes it. */
const errorStatuses: readonly Json[] = [2, "STATUS_CODE_ERROR"];

/** Times come as text, because nanoseconds exceed 2^53. */
function nanosecondsAt(span: Json, key: string): bigint {
  const text = String(at(span, key) ?? "");
  return /^\d{1,20}$/.test(text) ? BigInt(text) : 0n;
}

/** In two parts, so that a whole millisecond stays whole. */
const toMs = (nanoseconds: bigint): number => Number(nanoseconds / 1_000_000n) + Number(nanoseconds % 1_000_000n) / 1e6;

export const msAt = (span: Json, key: string): number => toMs(nanosecondsAt(span, key));
