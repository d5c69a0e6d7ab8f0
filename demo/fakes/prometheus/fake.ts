// A fake Prometheus for the sample shop, whose newest checkout release fails.
import { RE2JSSyntaxException } from "re2js";
import { minuteMs } from "../../../src/core/time/duration.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";
import { matches } from "./sample/labels.ts";
import { metricsOf, type SampleOutage } from "./sample/metrics.ts";
import { compilePromql, type Labels } from "./sample/promql.ts";
import { rules, targets } from "./sample/state.ts";

export const fakePrometheus: FakeSystem<{ readonly queries: Readonly<Record<string, string>> }> = {
  settings: {
    queries: { orders: 'sum(rate(http_requests_total{namespace="$namespace",pod=~"$pods",code="200"}[5m]))' },
  },
  answer: answerWith(metricsOf),
};

/** Without a sample cluster, checkout broke this long before the end of the queried range. */
const brokenMs = 22 * minuteMs;

type MetricsOf = typeof metricsOf;

export function answerWith(metrics: MetricsOf): FakeSystem["answer"] {
  return (call) => {
    try {
      return answerTo(call, metrics);
    } catch (error) {
      if (error instanceof RE2JSSyntaxException) return failed(`invalid parameter "query": ${error.message}`);
      throw error;
    }
  };
}

function answerTo({ path, query, trouble }: FakeSystemCall, metrics: MetricsOf): FakeSystemAnswer {
  const endMs = Number(query.get("end") ?? query.get("time") ?? Date.now() / 1_000) * 1_000;
  const shown: SampleOutage = trouble ?? { fromMs: endMs - brokenMs, untilMs: null };
  switch (path) {
    case "/api/v1/query":
    case "/api/v1/query_range":
      return asked(path, query, metrics(shown));
    case "/api/v1/label/__name__/values":
      return succeeded(namesOf(query.getAll("match[]"), metrics(shown)));
    case "/api/v1/targets":
      return succeeded(targets(endMs));
    case "/api/v1/rules":
      return succeeded(rules(shown));
    default:
      return { status: 404, body: "404 page not found" };
  }
}

function asked(path: string, query: URLSearchParams, metrics: ReturnType<MetricsOf>): FakeSystemAnswer {
  const text = query.get("query") ?? "";
  const wrong = checkSyntax(text);
  if (wrong !== null) return failed(`invalid parameter "query": ${wrong}`);
  const valueAt = compilePromql(text, metrics);
  if (path === "/api/v1/query") {
    const at = Number(query.get("time"));
    const value = valueAt(at);
    if (typeof value === "number") return result("scalar", [at, written(value)]);
    const found = value.map((one) => ({ metric: one.labels, value: [at, written(one.value)] }));
    return result("vector", found);
  }
  const [start = 0, end = 0, step = 1] = ["start", "end", "step"].map((name) => Number(query.get(name)));
  const series = new Map<string, { readonly metric: Labels; readonly values: (readonly [number, string])[] }>();
  for (let at = start; at <= end; at += step) {
    const value = valueAt(at);
    for (const one of typeof value === "number" ? [{ labels: {}, value }] : value) {
      const key = JSON.stringify(one.labels);
      const known = series.get(key) ?? { metric: one.labels, values: [] };
      known.values.push([at, written(one.value)]);
      series.set(key, known);
    }
  }
  return result("matrix", [...series.values()]);
}

function namesOf(selectors: readonly string[], metrics: ReturnType<MetricsOf>): readonly string[] {
  const wanted = selectors.map((one) => one.match(/[a-zA-Z_]\w*(?=[=!])|=~|!~|!?=|"(?:[^"\\]|\\.)*"/g) ?? []);
  const found = metrics.filter(({ labels }) => wanted.some((words) => matches(labels, words)));
  return [...new Set(found.map(({ labels }) => labels.__name__ ?? ""))];
}

const written = (value: number): string => String(Number(value.toPrecision(12)));

const succeeded = (data: unknown): FakeSystemAnswer => ({ status: 200, body: { status: "success", data } });
const result = (resultType: string, found: unknown): FakeSystemAnswer => succeeded({ resultType, result: found });

function failed(error: string): FakeSystemAnswer {
  return { status: 400, body: { status: "error", errorType: "bad_data", error } };
}

/** Detects the most common mistakes, with Prometheus's message and position. */
function checkSyntax(query: string): string | null {
  const end = `1:${query.length + 1}: parse error:`;
  if (query.trim() === "") return "1:1: parse error: no expression found in input";
  const outside = query.replaceAll(/"(?:[^"\\]|\\.)*"/g, "");
  if (outside.includes('"')) return `1:${query.lastIndexOf('"') + 1}: parse error: unterminated quoted string`;
  const count = (char: string): number => outside.split(char).length;
  if (count("{") > count("}")) return `${end} unexpected end of input inside braces`;
  return count("(") > count(")") ? `${end} unclosed left parenthesis` : null;
}
