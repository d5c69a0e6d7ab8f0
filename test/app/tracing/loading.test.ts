// Tests that the OpenTelemetry SDK is not loaded unless tracing is configured.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { openTracing, parseHeaders } from "../../../src/app/tracing/open.ts";

test("nothing imports the SDK but the one place that loads it when it is configured", () => {
  const found = globSync("src/**/*.ts").flatMap((file) =>
    [...readFileSync(file, "utf8").matchAll(/(from |import\()"(@opentelemetry\/(?!api")[^"]+)"/g)].map(
      ([, how, name]) => `${file} ${how?.trim()} ${name}`,
    ),
  );
  assert.deepEqual([...new Set(found.map((one) => one.split(" ", 2).join(" ")))], ["src/app/tracing/open.ts import("]);
});

test("headers are read as OTEL_EXPORTER_OTLP_HEADERS has them, and nothing else passes for them", () => {
  assert.deepEqual(parseHeaders(null), {});
  assert.deepEqual(parseHeaders("a=1, b=x%20y=z"), { a: "1", b: "x y=z" });
  assert.throws(() => parseHeaders("token"), /not name=value/);
});

test("a header with a bad name does not keep the bot from starting, and its warning quotes nothing", async (t) => {
  const warn = t.mock.fn();
  const tracing = await openTracing({
    endpoint: "http://127.0.0.1:1/v1/traces",
    headers: "Authorization: Basic aHVudGVyMg==",
    percent: 0,
    version: "test",
    instance: "test",
    log: { debug: t.mock.fn(), info: t.mock.fn(), warn, error: t.mock.fn() },
  });
  await tracing.close();

  assert.deepEqual(
    warn.mock.calls.map((call) => call.arguments),
    [["traces are sent without headers", { why: "the OTLP headers are not name=value with commas between" }]],
  );
});
