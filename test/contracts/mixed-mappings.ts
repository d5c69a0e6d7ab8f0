// The contract tests of a log search over indexes with different field mappings, on a fake or a real server.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { Index } from "../../demo/fakes/elasticsearch/fake-index.ts";
import { shippers } from "../../demo/fakes/elasticsearch/fake-shippers.ts";
import type { LogSearch, LogSearchQuery } from "../../src/core/ports/log-search.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { podNamePattern } from "../../src/kubernetes/pod-names.ts";
import { kind } from "../dispatch/clusters.ts";

type Mapping = Index["mapping"];
/** Opens a search over these indexes and no others. */
export type OpenIndexes = (t: TestContext, indexes: readonly Index[], settings?: object) => Promise<LogSearch>;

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
function indexesIn(mappings: readonly Mapping[]): readonly Index[] {
  return mappings.map((mapping, number) => ({
    name: mapping,
    mapping,
    documents: places.map(([namespace, pod, cluster], index) =>
      shippers.filebeat({
        atMs: untilMs - 60_000 + number * places.length + index,
        namespace,
        pod,
        cluster,
        level: "ERROR",
        text: `${namespace} ${pod} ${cluster} ${mapping}`,
      }),
    ),
  }));
}

const db = podNamePattern({ kind: kind("statefulsets", "apps", { kind: "StatefulSet" }), name: "db" });
const eu = { label: "cluster", values: ["eu", "production"] };

const searches: readonly (readonly [Partial<LogSearchQuery>, readonly string[]])[] = [
  [{ namespace: "team" }, ["team db eu", "team db-0 eu"]],
  [{ namespace: "team", pods: "db", level: "error" }, ["team db eu"]],
  [{ namespace: "team-a", pods: db }, ["team-a db-0 eu", "team-a db-0 eu-test"]],
  [{ namespace: "team-a", pods: db, cluster: eu }, ["team-a db-0 eu"]],
  [{ namespace: "hr" }, []],
];

export function mixedMappingsContract(name: string, open: OpenIndexes): void {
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
    const logs = await open(t, indexesIn(mappings));
    for (const [more, texts] of searches)
      assert.deepEqual(await search(logs, more), {
        texts: inEach(texts, mappings),
        count: 2 * texts.length,
        warnings: [],
      });
  });

  test(`${name}: an index that has names only as text gives its own lines, and is not counted`, async (t) => {
    const mappings = ["keyword", "dynamic", "text"] as const;
    const logs = await open(t, indexesIn(mappings));
    for (const [more, texts] of searches) {
      const found = await search(logs, more);
      // With a level, the bot reads and counts the lines itself.
      const isRead = more.level !== undefined;
      assert.deepEqual([found.texts, found.count], [inEach(texts, mappings), (isRead ? 3 : 2) * texts.length]);
      assert.match(found.warnings.join(), isRead ? /^$/ : /Some lines were left out.*The count may be too low/);
    }
    assert.deepEqual((await search(logs, { namespace: "team" }, 1)).texts, ["team db-0 eu text"]);
  });
}
