// A fake Jaeger with the sample shop's traces. It searches by attribute, as Jaeger does from 2.19 on.

import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";
import { resourceSpansOf } from "../system/sample-otlp.ts";
import { sampleServices, tracesLike } from "../system/sample-traces.ts";

export const fakeJaeger: FakeSystem<Record<never, never>> = { settings: {}, answer };

function answer({ path, query, trouble }: FakeSystemCall): FakeSystemAnswer {
  if (path === "/api/v3/services") return { status: 200, body: { services: sampleServices } };
  if (path.startsWith("/trace/")) return { status: 200, text: "Jaeger shows the trace here." };
  if (path !== "/api/v3/traces") return { status: 404, text: "404 page not found" };
  const asked = (name: string): string => query.get(`query.${name}`) ?? "";
  const [fromMs, untilMs] = [Date.parse(asked("start_time_min")), Date.parse(asked("start_time_max"))];
  if (Number.isNaN(fromMs) || Number.isNaN(untilMs))
    return failed(400, "query.start_time_min and query.start_time_max are required");
  const max = Number(asked("num_traces"));
  if (!(max > 0)) return failed(500, "search depth must be greater than 0 and less than max traces");
  const attributes = JSON.parse(asked("attributes") || "{}") as Readonly<Record<string, string>>;
  const found = tracesLike({
    service: asked("service_name"),
    operation: asked("operation_name"),
    fromMs,
    untilMs,
    max,
    minMs: Number(/^(\d+)us$/.exec(asked("duration_min"))?.[1] ?? 0) / 1_000,
    hasFailed: attributes.error === "true" ? true : null,
    namespace: attributes["k8s.namespace.name"] ?? "",
    cluster: attributes.cluster ?? "",
    trouble,
  });
  if (found.length === 0) return failed(404, "No traces found");
  const resourceSpans = found.flat().map((span) => resourceSpansOf(span, { id: (hex) => hex, failed: 2 }));
  return { status: 200, body: { result: { resourceSpans } } };
}

function failed(httpCode: number, message: string): FakeSystemAnswer {
  return { status: httpCode, body: { error: { httpCode, message } } };
}
