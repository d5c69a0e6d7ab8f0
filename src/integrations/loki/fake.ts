// A fake Loki with the last hour of the sample shop's logs, as Alloy sends them.
// It understands only the LogQL that the bot writes.

import { minuteMs } from "../../core/time/duration.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";
import { type SampleLine, sampleCluster, sampleLines } from "../system/sample-logs.ts";

export const fakeLoki: FakeSystem<{ readonly fields: Record<never, never> }> = { settings: { fields: {} }, answer };

const maxLines = 5_000;

function answer({ path, query }: FakeSystemCall): FakeSystemAnswer {
  if (path === "/loki/api/v1/labels") return succeeded(["cluster", "container", "namespace", "pod"]);
  if (path === "/loki/api/v1/status/buildinfo") return { status: 200, body: { version: "3.7.0" } };
  if (path !== "/loki/api/v1/query_range") return { status: 404, text: "404 page not found" };
  const [start = 0, end = 0] = ["start", "end"].map((name) => Number(BigInt(query.get(name) ?? 0) / 1_000_000n));
  const asked = query.get("query") ?? "";
  const [, by = "", counted] = /^sum(?: by \(([\w,]+)\) )?\(count_over_time\((.*) \[1m\]\)\)$/s.exec(asked) ?? [];
  const fits = readQuery(counted ?? asked);
  if (typeof fits === "string") return { status: 400, text: fits };
  if (counted !== undefined) return succeeded({ resultType: "matrix", result: countsOf({ start, end }, fits, by) });
  const limit = Number(query.get("limit") ?? 100);
  if (limit > maxLines)
    return {
      status: 400,
      text: `max entries limit per query exceeded, limit > max_entries_limit_per_query (${limit} > ${maxLines})`,
    };
  const found = sampleLines(end).filter((line) => line.atMs >= start && fits(line));
  const streams = Map.groupBy(found.toReversed().slice(0, limit), ({ pod }) => pod);
  const result = [...streams].map(([pod, lines]) => ({
    stream: { cluster: sampleCluster, namespace: lines[0]?.namespace, pod },
    values: lines.map(({ atMs, text }) => [`${atMs}000000`, text]),
  }));
  return succeeded({ resultType: "streams", result });
}

const succeeded = (data: unknown): FakeSystemAnswer => ({ status: 200, body: { status: "success", data } });

type Fits = (line: SampleLine) => boolean;

/** Minutes without lines are missing. The last sample ends a moment before the minute after what is asked about. */
function countsOf(
  { start, end }: { readonly start: number; readonly end: number },
  fits: Fits,
  by: string,
): readonly unknown[] {
  const groupOf = (line: SampleLine) => Object.entries(labelsOf(line)).filter(([name]) => by.split(",").includes(name));
  const groups = Map.groupBy(sampleLines(end - minuteMs + 1).filter(fits), (line) => JSON.stringify(groupOf(line)));
  return [...groups].flatMap(([labels, lines]) => {
    const values: unknown[] = [];
    for (let at = start; at <= end; at += minuteMs) {
      const { length } = lines.filter(({ atMs }) => atMs > at - minuteMs && atMs <= at);
      if (length > 0) values.push([at / 1_000, String(length)]);
    }
    return values.length === 0 ? [] : [{ metric: Object.fromEntries(JSON.parse(labels) as string[][]), values }];
  });
}

const labelsOf = ({ namespace, pod, level }: SampleLine): Readonly<Record<string, string>> => ({
  cluster: sampleCluster,
  namespace,
  pod,
  detected_level: level,
});

const string = String.raw`"(?:[^"\\\n]|\\.)*"`;
const matcher = String.raw`(\w+)\s*(=~|=)\s*(${string})`;

/** Returns a filter for lines, or the server's parse error. */
function readQuery(query: string): Fits | string {
  const [selector = "", inner = ""] = new RegExp(`^\\{((?:${matcher},?)+)\\}`).exec(query) ?? [];
  if (selector === "") return "parse error at line 1, col 1: syntax error: unexpected IDENTIFIER";
  const fits = [...inner.matchAll(new RegExp(matcher, "g"))].map(labelFits);
  let at = selector.length;
  while (at < query.length) {
    const stage = new RegExp(`\\s+(?:\\|~ (${string})|\\| ${matcher})`, "y");
    stage.lastIndex = at;
    const found = stage.exec(query);
    if (found === null)
      return `parse error at line 1, col ${at + 1}: syntax error: unexpected ${query.slice(at, at + 9)}`;
    const [whole, pattern, ...label] = found;
    at += whole.length;
    fits.push(pattern === undefined ? labelFits(["", ...label]) : textFits(pattern));
  }
  return (line) => fits.every((one) => one(line));
}

function textFits(written: string): Fits {
  const pattern = JSON.parse(written) as string;
  const compiled = new RegExp(pattern.replace(/^\(\?i\)/, ""), pattern.startsWith("(?i)") ? "i" : "");
  return ({ text }) => compiled.test(text);
}

function labelFits([, name = "", how = "", written = '""']: readonly (string | undefined)[]): Fits {
  const value = JSON.parse(written) as string;
  const pattern = new RegExp(how === "=" ? /^$/ : `^(?:${value})$`);
  return (line) => {
    const given = labelsOf(line)[name] ?? "";
    return how === "=" ? given === value : pattern.test(given);
  };
}
