// A fake Zipkin with the sample shop's traces.

import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";
import { sampleCluster } from "../system/sample-logs.ts";
import { type SampleSpan, sampleServices, tracesLike } from "../system/sample-traces.ts";

export const fakeZipkin: FakeSystem<Record<never, never>> = { settings: {}, answer };

/** As they are sent to a server, too. */
export function zipkinSpan(span: SampleSpan): Readonly<Record<string, unknown>> {
  const { traceId, id, parentId, service, namespace, name, startMs, ms, hasFailed } = span;
  return {
    traceId,
    id,
    ...(parentId === "" ? {} : { parentId }),
    name: name.toLowerCase(),
    timestamp: startMs * 1_000,
    duration: ms * 1_000,
    localEndpoint: { serviceName: service },
    tags: { "k8s.namespace.name": namespace, cluster: sampleCluster, ...(hasFailed ? { error: "" } : {}) },
  };
}

function answer({ path, query, trouble }: FakeSystemCall): FakeSystemAnswer {
  if (path === "/api/v2/services") return { status: 200, body: sampleServices };
  if (path.startsWith("/zipkin/traces/")) return { status: 200, text: "Zipkin shows the trace here." };
  if (path !== "/api/v2/traces") return { status: 404, text: "" };
  const numbers = ["endTs", "lookback", "limit", "minDuration"].map((name) => Number(query.get(name) ?? 1));
  const [untilMs = 0, lookback = 0, max = 0, min = 0] = numbers;
  if (!numbers.every((one) => one > 0)) return { status: 400, text: "lookback <= 0" };
  const tags = new Map(
    (query.get("annotationQuery") ?? "").split(" and ").map((tag) => tag.split("=") as [string, string | undefined]),
  );
  const operation = query.get("spanName") ?? "";
  const found = tracesLike({
    service: (query.get("serviceName") ?? "").toLowerCase(),
    operation: "",
    untilMs,
    max: Number.MAX_VALUE,
    fromMs: untilMs - lookback,
    minMs: min / 1_000,
    hasFailed: tags.has("error") ? true : null,
    namespace: tags.get("k8s.namespace.name") ?? "",
    cluster: tags.get("cluster") ?? "",
    trouble,
  }).filter((trace) => trace.some(({ name }) => name.toLowerCase() === (operation || name).toLowerCase()));
  return { status: 200, body: found.slice(0, max).map((trace) => trace.map(zipkinSpan)) };
}
