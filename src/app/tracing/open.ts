// Loads OpenTelemetry's SDK if traces are configured, and exports spans by OTLP over HTTP.
import type { TracesConfig } from "../../core/config/config.ts";
import type { Log } from "../../core/ports/log.ts";
import type { TracedSpans } from "./spans.ts";

export interface OpenTracing extends TracedSpans {
  /** Flushes the buffered spans, for a few seconds at most. */
  close(): Promise<void>;
}

export interface TracingSettings extends Pick<TracesConfig, "endpoint" | "percent"> {
  /** Further headers, as `name=value` with commas between; null: none. */
  readonly headers: string | null;
  readonly version: string;
  /** Which of several processes this is. */
  readonly instance: string;
  readonly log: Log;
}

const flushTimeoutMs = 3_000;
const exportTimeoutMs = 5_000;

export async function openTracing(settings: TracingSettings): Promise<OpenTracing> {
  const { endpoint, percent, version, instance, log } = settings;
  const { sdk, otlp, resources, proxyAgentFor, makeSpans } = await loadSdk();
  const ids = new sdk.RandomIdGenerator();
  let nextIds: { readonly traceId: string; readonly spanId: string } | null = null;
  const agent = proxyAgentFor(endpoint, exportTimeoutMs);
  const exporter = new otlp.OTLPTraceExporter({
    url: endpoint,
    headers: traceHeaders(settings),
    timeoutMillis: exportTimeoutMs,
    ...(agent === null ? {} : { httpAgentOptions: () => agent }),
  });
  const provider = new sdk.TracerProvider({
    resource: resources.resourceFromAttributes({
      "service.name": "countersign",
      "service.version": version,
      "service.instance.id": instance,
    }),
    // Sample by the trace's id alone, so that all processes keep the same requests.
    sampler: new sdk.TraceIdRatioBasedSampler(percent / 100),
    idGenerator: {
      generateTraceId: () => nextIds?.traceId ?? ids.generateTraceId(),
      generateSpanId: () => nextIds?.spanId ?? ids.generateSpanId(),
    },
    spanLimits: { attributeValueLengthLimit: 200, attributeCountLimit: 32, eventCountLimit: 128, linkCountLimit: 32 },
    spanProcessors: [new sdk.BatchSpanProcessor({ exporter, maxQueueSize: 4_096, scheduledDelayMillis: 2_000 })],
  });
  const spans = makeSpans({
    tracer: provider.getTracer("countersign", version),
    withIds(spanIds, make) {
      nextIds = spanIds;
      try {
        return make();
      } finally {
        nextIds = null;
      }
    },
  });
  return {
    ...spans,
    async close() {
      await provider.forceFlush({ timeoutMillis: flushTimeoutMs }).catch((error: unknown) => {
        log.warn("the last traces were not sent", { error: error instanceof Error ? error : undefined });
      });
      await provider.shutdown().catch(() => undefined);
    },
  };
}

async function loadSdk() {
  const [sdk, otlp, resources, { proxyAgentFor }, { makeSpans }] = await Promise.all([
    import("@opentelemetry/sdk-trace"),
    import("@opentelemetry/exporter-trace-otlp-http"),
    import("@opentelemetry/resources"),
    import("./proxy-agent.ts"),
    import("./spans.ts"),
  ]);
  return { sdk, otlp, resources, proxyAgentFor, makeSpans };
}

/** `name=value,name=value`, as OTEL_EXPORTER_OTLP_HEADERS has it. */
export function parseHeaders(text: string | null): Record<string, string> {
  const pairs = (text ?? "").split(",").filter((pair) => pair.trim() !== "");
  return Object.fromEntries(
    pairs.map((pair) => {
      const at = pair.indexOf("=");
      if (at < 1) throw new Error(badHeadersMessage);
      return [pair.slice(0, at).trim(), decodeURIComponent(pair.slice(at + 1).trim())];
    }),
  );
}

export const badHeadersMessage = "the OTLP headers are not name=value with commas between";

/** An HTTP client's error would quote a bad name, which for `Authorization: Basic abc=` holds the credential. */
export function hasBadName(headers: Readonly<Record<string, string>>): boolean {
  return Object.keys(headers).some((name) => !/^[\w!#$%&'*+.^`|~-]+$/.test(name));
}

/** Traces are not worth a bot that does not start. */
function traceHeaders({ headers: text, log }: TracingSettings): Record<string, string> {
  const headers = parseHeaders(text);
  if (!hasBadName(headers)) return headers;

  log.warn("traces are sent without headers", { why: badHeadersMessage });
  return {};
}
