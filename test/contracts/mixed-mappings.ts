// The contract tests of a log search over indexes with different field mappings, on a fake or a real server.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { LogSearch, LogSearchQuery } from "../../src/core/ports/log-search.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { sourceOf } from "../../src/integrations/elasticsearch/fake.ts";
import type { Document, Mapping } from "../../src/integrations/elasticsearch/fake-query.ts";
import { podsOf } from "../../src/kubernetes/pod-names.ts";
import { kind } from "../dispatch/clusters.ts";

const untilMs = Date.UTC(2026, 0, 5);

const places = [
  ["team-a", "db-0", "eu"],
  ["team-a", "db-backup-0", "eu"],
  ["team-a", "db-0", "eu-test"],
  ["team-a-hr", "db-0", "eu"],
  ["team", "db", "eu"],
  ["team", "db-0", "eu"],
  ["team-team", "db-0", "eu"],
] as const;

/** One line of each place in each mapping, the oldest first. */
export function documentsIn(mappings: readonly Mapping[]): readonly Document[] {
  return mappings
    .flatMap((mapping) => places.map((place) => ({ mapping, place })))
    .map(({ mapping, place }, index) => {
      const [namespace, pod, cluster] = place;
      const line = {
        atMs: untilMs - 60_000 + index,
        namespace,
        pod,
        level: "ERROR",
        text: `${place.join(" ")} ${mapping}`,
      };
      return { mapping, source: { ...sourceOf(line), cluster } };
    });
}

const db = podsOf({ kind: kind("statefulsets", "apps", { kind: "StatefulSet" }), name: "db" });
const eu = { label: "cluster", values: ["eu", "production"] };

const searches: readonly (readonly [Partial<LogSearchQuery>, readonly string[]])[] = [
  [{ namespace: "team" }, ["team db eu", "team db-0 eu"]],
  [{ namespace: "team", pods: "db", level: "error" }, ["team db eu"]],
  [{ namespace: "team-a", pods: db }, ["team-a db-0 eu", "team-a db-0 eu-test"]],
  [{ namespace: "team-a", pods: db, cluster: eu }, ["team-a db-0 eu"]],
  [{ namespace: "hr" }, []],
];

export function mixedMappingsContract(
  name: string,
  open: (t: TestContext, mappings: readonly Mapping[]) => Promise<LogSearch>,
): void {
  const search = async (logs: LogSearch, more: Partial<LogSearchQuery>, maxLines = 50) => {
    const sought = {
      text: "",
      level: null,
      namespace: null,
      cluster: null,
      pods: null,
      fromMs: untilMs - 300_000,
      untilMs,
      ...more,
    };
    const [lines, counts] = [await logs.lines(sought, maxLines), await logs.perMinute(sought)];
    assert.ok(!isRefusal(lines) && !isRefusal(counts), JSON.stringify([lines, counts]));
    const count = counts.found.reduce((sum, one) => sum + one, 0);
    return {
      texts: lines.found.map(({ text }) => text).sort(),
      count,
      warnings: [...lines.warnings, ...counts.warnings],
    };
  };
  const inEach = (texts: readonly string[], mappings: readonly Mapping[]) =>
    texts.flatMap((text) => mappings.map((mapping) => `${text} ${mapping}`)).sort();

  test(`Guarantee (input): Searching a log index that has no template returns every matching line, and neither shows nor counts any other: ${name}`, async (t) => {
    const mappings = ["keyword", "dynamic"] as const;
    const logs = await open(t, mappings);
    for (const [more, texts] of searches)
      assert.deepEqual(await search(logs, more), {
        texts: inEach(texts, mappings),
        count: 2 * texts.length,
        warnings: [],
      });
  });

  test(`${name}: an index that has names only as text gives its own lines, and is not counted`, async (t) => {
    const mappings = ["keyword", "dynamic", "text"] as const;
    const logs = await open(t, mappings);
    for (const [more, texts] of searches) {
      const found = await search(logs, more);
      assert.deepEqual([found.texts, found.count], [inEach(texts, mappings), 2 * texts.length]);
      assert.match(found.warnings.join(), /Some lines were left out.*The count may be too low/);
    }
    assert.deepEqual((await search(logs, { namespace: "team" }, 1)).texts, ["team db-0 eu text"]);
  });
}
