// A fake Loki with the last hour of the sample shop's logs, as Alloy sends them.
// It understands only the LogQL that the bot writes.

import { minuteMs } from "../../../src/core/time/duration.ts";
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
  const [, by = "", counted] =
    /^sum(?: by \(([\w,]+)\) )?\(count_over_time\((.*) \[1m\] offset 1ms\)\)$/s.exec(asked) ?? [];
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

/**
 * Minutes without lines are missing. The start is rounded down to the step and the end up
 * (pkg/querier/queryrange/splitters.go, alignStartEnd).
 */
function countsOf(asked: { readonly start: number; readonly end: number }, fits: Fits, by: string): readonly unknown[] {
  const [start, end] = [Math.floor(asked.start / minuteMs) * minuteMs, Math.ceil(asked.end / minuteMs) * minuteMs];
  const groupOf = (line: SampleLine) => Object.entries(labelsOf(line)).filter(([name]) => by.split(",").includes(name));
  const groups = Map.groupBy(sampleLines(end).filter(fits), (line) => JSON.stringify(groupOf(line)));
  return [...groups].flatMap(([labels, lines]) => {
    const values: unknown[] = [];
    for (let at = start; at <= end; at += minuteMs) {
      const { length } = lines.filter(({ atMs }) => atMs >= at - minuteMs && atMs < at);
      if (length > 0) values.push([at / 1_000, String(length)]);
    }
    return values.length === 0 ? [] : [{ metric: Object.fromEntries(JSON.parse(labels) as string[][]), values }];
  });
}

type Labels = Readonly<Record<string, string>>;

/** Loki knows no `panic` and no klog (pkg/distributor/field_detection.go, levelPatterns). */
const levelInText = /(?<=^|[\s[({"=])(trace|debug|fatal|critical|error|err|warning|warn|info)(?=$|[\s[\](){}:,!"=])/;
const normalized: Labels = { err: "error", warning: "warn" };

function labelsOf({ namespace, pod, level, text }: SampleLine): Labels {
  const found = level || (levelInText.exec(text.toLowerCase())?.[1] ?? "unknown");
  return { cluster: sampleCluster, namespace, pod, detected_level: normalized[found] ?? found };
}

const string = String.raw`"(?:[^"\\\n]|\\.)*"`;
const matcher = String.raw`(\w+)\s*(=~|!~|!=|=)\s*(${string})`;
/** Alternatives, each of which may be several matchers in brackets. */
const alternative = String.raw`(?:${matcher}|\(${matcher}(?: and ${matcher})*\))`;

/** Gives the line's labels after it, or null if it drops the line. */
type Stage = (labels: Labels, text: string) => Labels | null;

/** Returns a filter for lines, or the server's parse error. */
function readQuery(query: string): Fits | string {
  const [selector = "", inner = ""] = new RegExp(`^\\{((?:${matcher},?)+)\\}`).exec(query) ?? [];
  if (selector === "") return "parse error at line 1, col 1: syntax error: unexpected IDENTIFIER";
  const stages = [labelStage([inner])];
  let at = selector.length;
  while (at < query.length) {
    const stage = new RegExp(`\\s+(?:(\\|~|\\| regexp) (${string})|\\| ${alternative}(?: or ${alternative})*)`, "y");
    stage.lastIndex = at;
    const found = stage.exec(query);
    if (found === null)
      return `parse error at line 1, col ${at + 1}: syntax error: unexpected ${query.slice(at, at + 9)}`;
    const [whole, kind, pattern] = found;
    at += whole.length;
    const alternatives = whole.match(new RegExp(alternative, "g")) ?? [];
    stages.push(pattern === undefined ? labelStage(alternatives) : textStage(pattern, kind === "|~"));
  }
  return (line) =>
    stages.reduce<Labels | null>((labels, stage) => labels && stage(labels, line.text), labelsOf(line)) !== null;
}

/** A filter drops a line that does not match, and the parser `regexp` adds its named groups as labels. */
function textStage(written: string, isFilter: boolean): Stage {
  const pattern = JSON.parse(written) as string;
  const source = pattern.replace(/^\(\?i\)/, "").replace(/^\(\?P</, "(?<");
  const compiled = new RegExp(source, pattern.startsWith("(?i)") ? "i" : "");
  return (labels, text) => {
    const found = compiled.exec(text);
    return found === null && isFilter ? null : { ...labels, ...found?.groups };
  };
}

function labelStage(alternatives: readonly string[]): Stage {
  const tests = alternatives.map((one) => [...one.matchAll(new RegExp(matcher, "g"))].map(labelTest));
  return (labels) => (tests.some((all) => all.every((fits) => fits(labels))) ? labels : null);
}

function labelTest([, name = "", how = "", written = '""']: readonly (string | undefined)[]) {
  const value = JSON.parse(written) as string;
  const pattern = how.endsWith("~") ? new RegExp(`^(?:${value})$`) : null;
  return ({ [name]: given = "" }: Labels): boolean => (pattern?.test(given) ?? given === value) !== how.startsWith("!");
}
