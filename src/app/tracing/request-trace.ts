// Derives a request's trace and span ids from its id, so that all replicas join the same trace.
// Hours, restarts and other replicas may separate a command from its effect. Only the request's id stays the same.
import { createHash } from "node:crypto";
import { type SpanContext, TraceFlags } from "@opentelemetry/api";
import type { RequestId } from "../../core/ids.ts";

/** Returns the ids of the request's own span, which is the parent of votes, executions and verifications. */
export function requestTrace(request: RequestId): SpanContext {
  const hex = createHash("sha256").update(`countersign trace ${request}`).digest("hex");
  return {
    traceId: hex.slice(0, 32),
    spanId: hex.slice(32, 48),
    traceFlags: TraceFlags.SAMPLED,
    isRemote: true,
  };
}
