// A fake VictoriaLogs with the last hour of the sample shop's logs, as Vector sends them.

import { minuteMs } from "../../../src/core/time/duration.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";
import { type SampleLine, sampleCluster, sampleLines } from "../system/sample-logs.ts";
import { type Row, readQuery } from "./fake-query.ts";

export const fakeVictoriaLogs: FakeSystem<{ readonly fields: Record<never, never> }> = {
  settings: { fields: {} },
  answer,
};

/** As they are sent to a server, too. */
export const rowOf = ({ atMs, text, level, namespace, pod }: SampleLine): Row => ({
  _time: new Date(atMs).toISOString(),
  _msg: text,
  ...(level !== "" && { level }),
  "kubernetes.pod_namespace": namespace,
  "kubernetes.pod_name": pod,
  cluster: sampleCluster,
});

function answer({ path, query, trouble }: FakeSystemCall): FakeSystemAnswer {
  if (path === "/select/logsql/field_names") {
    const names = Object.keys(rowOf({ atMs: 0, text: "", level: "info", namespace: "", pod: "" }));
    return { status: 200, body: { values: names.map((value) => ({ value, hits: 1 })) } };
  }
  if (path !== "/select/logsql/query" && path !== "/select/logsql/hits")
    return { status: 404, text: "unsupported path" };
  const [from, until] = ["start", "end"].map((name) => Date.parse(query.get(name) ?? ""));
  if (from === undefined || until === undefined || !(from < until)) return { status: 400, text: "cannot parse start" };
  try {
    const { fits, pipes } = readQuery(query.get("query") ?? "");
    const extra = Object.entries(JSON.parse(query.get("extra_filters") ?? "{}") as Record<string, string | string[]>);
    const rows = sampleLines(until, trouble)
      .filter(({ atMs }) => atMs >= from && atMs < until)
      .map(rowOf)
      .filter((row) => extra.every(([name, value]) => [value].flat().includes(row[name] ?? "")) && fits(row));
    if (path.endsWith("hits"))
      return { status: 200, body: { hits: groupsOf(rows, query.getAll("field")).map(hitsOf) } };
    const [, top, by = ""] = pipes.map((pipe) => /^top (\d+) by \((.*)\)/.exec(pipe)).find((one) => one !== null) ?? [];
    const limit = Number(query.get("limit") ?? rows.length);
    return lines(
      top === undefined ? rows.toReversed().slice(0, limit) : topOf(rows, Number(top), by.match(/[\w.@/-]+/g) ?? []),
    );
  } catch (error) {
    return { status: 400, text: error instanceof Error ? error.message : "" };
  }
}

const lines = (rows: readonly unknown[]): FakeSystemAnswer => ({
  status: 200,
  text: rows.map((row) => `${JSON.stringify(row)}\n`).join(""),
});

interface Group {
  readonly fields: Row;
  readonly rows: readonly Row[];
}

function groupsOf(all: readonly Row[], by: readonly string[]): readonly Group[] {
  const fieldsOf = (row: Row = {}): Row => Object.fromEntries(by.map((name) => [name, row[name] ?? ""]));
  const groups = Map.groupBy(all, (row) => JSON.stringify(fieldsOf(row)));
  return [...groups.values()].map((rows) => ({ fields: fieldsOf(rows[0]), rows }));
}

function hitsOf({ fields, rows }: Group): unknown {
  const minutes = Map.groupBy(rows, ({ _time = "" }) => Math.floor(Date.parse(_time) / minuteMs) * minuteMs);
  return {
    fields,
    timestamps: [...minutes.keys()].map((ms) => new Date(ms).toISOString()),
    values: [...minutes.values()].map(({ length }) => length),
    total: rows.length,
  };
}

function topOf(all: readonly Row[], max: number, by: readonly string[]): readonly Row[] {
  const collapsed = all.map((row) => ({ ...row, _msg: (row._msg ?? "").replaceAll(/\b\d+/g, "<N>") }));
  const counted = groupsOf(collapsed, by).map(({ fields, rows }) => ({ ...fields, hits: String(rows.length) }));
  return counted.toSorted((a, b) => Number(b.hits) - Number(a.hits)).slice(0, max);
}
