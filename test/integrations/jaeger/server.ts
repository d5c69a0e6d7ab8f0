// Starts a real Jaeger, built from the pinned module, on loopback with the sample shop's traces.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { resourceSpansOf } from "../../../demo/fakes/system/sample-otlp.ts";
import { sampleTraces } from "../../../demo/fakes/system/sample-traces.ts";
import { programsFor } from "../../cluster/build.ts";
import { startProcess } from "../../cluster/component-process.ts";
import { freePorts } from "../../cluster/ports.ts";
import { until } from "../../cluster/until.ts";
import type { Teardown } from "../../support/test-env.ts";

/** By default the query ports are open on every address, and a dozen others are taken. */
function configFor([http, grpc, otlp]: readonly string[]): object {
  return {
    service: {
      extensions: ["jaeger_storage", "jaeger_query"],
      // Without the batch processor, spans are stored before their request is answered.
      pipelines: { traces: { receivers: ["otlp"], exporters: ["jaeger_storage_exporter"] } },
      telemetry: { metrics: { level: "none" } },
    },
    extensions: {
      jaeger_storage: { backends: { main: { memory: { max_traces: 100_000 } } } },
      jaeger_query: { storage: { traces: "main" }, http: { endpoint: http }, grpc: { endpoint: grpc } },
    },
    receivers: { otlp: { protocols: { http: { endpoint: otlp } } } },
    exporters: { jaeger_storage_exporter: { trace_storage: "main" } },
  };
}

/** Resolves with its address once it has the traces of this range. */
export async function startJaeger(t: Teardown, range: Parameters<typeof sampleTraces>[0]): Promise<string> {
  const say = (line: string) => void process.stderr.write(`test bed: ${line}\n`);
  const programs = await programsFor({ environment: process.env, say }, ["jaeger"]);
  const directory = mkdtempSync(join(tmpdir(), "countersign-jaeger-"));
  const addresses = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const [url = "", , otlp = ""] = addresses.map((address) => `http://${address}`);
  const started = await startProcess({
    name: "jaeger",
    program: programs.get("jaeger") ?? "",
    logFile: join(directory, "jaeger.log"),
    environment: { PATH: "/usr/bin:/bin" },
    args: [`--config=yaml:${JSON.stringify(configFor(addresses))}`],
  });
  t.after(async () => {
    await started.stop();
    rmSync(directory, { recursive: true, force: true });
  });
  await until({ what: "Jaeger answers", withinMs: 30_000, hopeless: () => started.ended() }, () =>
    Promise.all([fetch(url), fetch(otlp)]),
  );
  // Its memory store takes the trace that came last for the newest.
  for (const trace of sampleTraces(range).toReversed()) {
    const resourceSpans = trace.map((span) => resourceSpansOf(span, { id: (hex) => hex, failed: 2 }));
    const [headers, body] = [{ "content-type": "application/json" }, JSON.stringify({ resourceSpans })];
    const answer = await fetch(`${otlp}/v1/traces`, { method: "POST", headers, body });
    assert.equal(answer.status, 200, await answer.text());
  }
  return url;
}
