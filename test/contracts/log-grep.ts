// The contract test that a log search finds what grep finds in the lines as pods wrote them, or says what it left out.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import { stripVTControlCharacters } from "node:util";
import * as fc from "fast-check";
import type { Index } from "../../demo/fakes/elasticsearch/fake-index.ts";
import { type PodLine, shippers } from "../../demo/fakes/elasticsearch/fake-shippers.ts";
import { searchLogs } from "../../src/commands/cluster/logs/search-logs.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { LogSearch, LogSearchQuery } from "../../src/core/ports/log-search.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { newestLines } from "../../src/integrations/elasticsearch/scan.ts";
import type { OpenIndexes } from "./mixed-mappings.ts";

const untilMs = Date.UTC(2026, 0, 5);
const fromMs = untilMs - 3_600_000;
const seed = Number(process.env.PROPERTY_SEED ?? 26);

const word = fc.constantFrom(
  ...["java.net.SocketTimeoutException:", "redis.shop.svc.cluster.local", "ERROR:root:refused", "user_id=4711"],
  ...[
    "/api/v2/orders?id=7",
    "10.0.3.17:5432",
    "can't",
    "Größe",
    "Ошибка",
    "接続失敗",
    "C:\\temp",
    "a*b",
    "(x|y)",
    "-->",
  ],
  ...["TLS", "handshake", "DeadlineExceeded", "[main]", '"quoted"', "100%", "O'Brien", "1,024.5", "🦜"],
);
const sentence = fc.array(word, { minLength: 1, maxLength: 5 }).map((words) => words.join(" "));
const written = fc.oneof(
  sentence,
  // Longer than any keyword may be.
  sentence.map((text) => `${"so on ".repeat(200)}${text}`),
  fc
    .record({ msg: sentence, caller: word, req: fc.record({ path: word }) }, { noNullPrototype: true })
    .map((keys) => JSON.stringify(keys)),
);

/** `busy` has more lines than the bot reads one by one, and those that are sought are its oldest. */
const places = [
  ["quiet", "eu"],
  ["busy", "eu"],
  ["quiet-hr", "eu"],
  ["quiet", "us"],
  ["busy", "us"],
] as const;
const writers = [
  ["fluentBit", "dynamic"],
  ["vector", "dynamic"],
  ["filebeat", "keyword"],
  ["openTelemetry", "keyword"],
] as const;

const leveled = [
  "app.ERROR: disk",
  "\u001b[31mERROR\u001b[0m disk",
  "E0105 1 a.go:1] disk",
  '{"level":"error","msg":"disk"}',
];
const notLeveled = ["disk terrors", '{"level":"info","msg":"no error on disk"}'];
const texts = [...(await fc.sample(written, { numRuns: 60, seed })), ...leveled, ...notLeveled];
const lines = texts.flatMap((text, number) =>
  places.map(([namespace, cluster], place) => {
    // The time tells the lines apart.
    const atMs = fromMs + number * 1_000 + place;
    const isLeveledJson = text.startsWith('{"level"');
    return {
      atMs,
      namespace,
      cluster,
      pod: `api-${number % 2}`,
      text,
      by: isLeveledJson ? 0 : number % writers.length,
    };
  }),
);
const chatter = (number: number): PodLine => {
  return { atMs: untilMs - 1 - number * 500, namespace: "busy", cluster: "eu", pod: "api-0", text: "§" };
};
const busyAs = (write: (line: PodLine) => JsonObject) =>
  Array.from({ length: newestLines + 10 }, (_, number) => write(chatter(number)));
const indexes: readonly Index[] = writers.map(([name, mapping], by) => ({
  name: name.toLowerCase(),
  mapping,
  documents: [
    ...lines.filter((line) => line.by === by).map(shippers[name]),
    // One busy index of each mapping is enough.
    ...(by === 0 || by === 3 ? busyAs(shippers[name]) : []),
  ],
}));

/** The times of the lines of the scope that `grep -iF` finds. */
function grep({ text, namespace, pods }: LogSearchQuery): readonly number[] {
  const own = lines.filter((line) => line.namespace === namespace && line.cluster === "eu");
  const scope = own.filter(({ pod }) => pods === null || pod === "api-0");
  const input = scope.map((line) => `${line.text}\n`).join("");
  const env = { PATH: process.env.PATH, LC_ALL: "C.UTF-8" };
  const { status, stdout } = spawnSync("grep", ["-niF", "-e", text], { input, env, encoding: "utf8" });
  assert.ok(status === 0 || status === 1, "grep failed");
  return [...stdout.matchAll(/^(\d+):/gm)].map(([, number]) => scope[Number(number) - 1]?.atMs ?? 0).toReversed();
}

/** A part of a line, which may begin and end inside a word. */
const typed = fc
  .tuple(fc.constantFrom(...texts), fc.nat(), fc.integer({ min: 2, max: 24 }), fc.boolean())
  .map(([text, start, length, isLower]) => {
    const letters = [...text].slice(-80);
    const part = letters.slice(start % letters.length).slice(0, length);
    return (isLower ? part.join("").toLowerCase() : part.join("")).trim();
  })
  .filter((text) => text !== "");

const inPlace = (namespace: string, more: Partial<LogSearchQuery>): LogSearchQuery => ({
  text: "",
  level: null,
  namespace,
  cluster: { label: "cluster", values: ["eu"] },
  pods: null,
  fromMs,
  untilMs,
  ...more,
});

async function search(logs: LogSearch, sought: LogSearchQuery) {
  const [answer, counts] = await Promise.all([logs.lines(sought, 1_000), logs.perMinute(sought)]);
  assert.ok(!isRefusal(answer) && !isRefusal(counts), JSON.stringify([answer, counts]));
  assert.equal(
    counts.found.reduce((sum, one) => sum + one, 0),
    answer.found.length,
  );
  return { ...answer, times: answer.found.map(({ atMs }) => atMs) };
}

interface Harness {
  readonly open: OpenIndexes;
  /** With `search.allow_expensive_queries` off until the test ends. */
  readonly openWithoutPatterns: OpenIndexes;
  readonly runs: number;
}

export function grepContract(name: string, { open, openWithoutPatterns, runs }: Harness): void {
  const pods = fc.constantFrom(null, "api-[0]");
  const holds = (test: (text: string, pods: string | null) => Promise<void>, numRuns = runs) =>
    fc.assert(fc.property(typed, pods, test), { numRuns, seed, endOnFailure: true });

  test(`Guarantee (input): A log search finds the lines that grep finds in the namespace and cluster, and no others: ${name}`, async (t) => {
    const logs = await open(t, indexes);
    await holds(async (text, pods) => {
      for (const sought of [inPlace("quiet", { text, pods }), inPlace("busy", { text, pods })]) {
        const { times, warnings, notes = [] } = await search(logs, sought);
        assert.deepEqual([times, warnings], [grep(sought), []], `${text} in ${sought.namespace}`);
        if (sought.namespace === "quiet") assert.deepEqual(notes, []);
      }
    });
  });

  test(`${name}: a level is found in a field and in a text, also among many newer lines`, async (t) => {
    const logs = await open(t, indexes);
    for (const namespace of ["quiet", "busy"]) {
      const { found, warnings } = await search(logs, inPlace(namespace, { text: "disk", level: "error" }));
      assert.deepEqual(warnings, []);
      assert.deepEqual(found.map(({ text }) => text).toReversed(), leveled.map(stripVTControlCharacters));
    }
  });

  test(`${name}: letters beyond ASCII are found in any case, also in a keyword among many newer lines`, async (t) => {
    const sought = inPlace("busy", { text: "оШИБК" });
    const { times } = await search(await open(t, indexes), sought);
    assert.deepEqual(times, grep(sought));
    assert.ok(times.length > 0);
  });

  test(`${name}: a key that is a number in one index and a text in another is searched in both`, async (t) => {
    const write = (text: string) => shippers.fluentBit({ ...chatter(0), atMs: fromMs, text });
    const logs = await open(t, [
      { name: "monday", mapping: "dynamic", documents: [write('{"msg":"a","status":503}')] },
      { name: "tuesday", mapping: "dynamic", documents: [write('{"msg":"b","status":"http503"}')] },
      { name: "wednesday", mapping: "dynamic", documents: busyAs(shippers.fluentBit) },
    ]);
    const { found, warnings } = await search(logs, inPlace("busy", { text: "503" }));
    assert.deepEqual([found.length, warnings], [2, []]);
  });

  test(`Guarantee (input): A log search that may miss lines says so: ${name}`, async (t) => {
    const logs = await openWithoutPatterns(t, indexes);
    await holds(async (text, pods) => {
      const quiet = inPlace("quiet", { text, pods });
      const all = await search(logs, quiet);
      assert.deepEqual([all.times, all.warnings], [grep(quiet), []], text);
    });
    const busy = inPlace("busy", { text: "TimeoutExc" });
    const { times, warnings } = await search(logs, busy);
    assert.ok(times.length < grep(busy).length && times.every((one) => grep(busy).includes(one)));
    assert.match(warnings.join(), /before 2026-01-04 23:\S+ UTC only whole words were found.*allow_expensive_queries/);
    const whole = inPlace("busy", { text: "handshake", pods: "api-[0]" });
    assert.deepEqual((await search(logs, whole)).times, grep(whole));
    // The other pod's lines are no reason to miss those of a quiet one.
    const other = await search(logs, inPlace("busy", { pods: "api-[1]" }));
    assert.deepEqual([other.times.length, other.warnings], [texts.length / 2, []]);
  });

  test(`${name}: more lines than the bot reads are counted by the server, and a wrong count is not shown`, async (t) => {
    const documents = Array.from({ length: 6_000 }, (_, number) =>
      shippers.vector({ ...chatter(number), text: "ReadTimeout of upstream" }),
    );
    const logs = await open(t, [{ name: "many", mapping: "dynamic", documents }]);
    const many = await searchLogs(logs, inPlace("busy", { text: "timeout" }));
    assert.ok(!isRefusal(many));
    const count = many.perMinute?.reduce((sum, one) => sum + one, 0);
    assert.equal(count, 6_000);
    assert.match(many.warnings.join(), /may be a little too high/);
    const none = await searchLogs(logs, inPlace("busy", { text: "upstream of" }));
    assert.ok(!isRefusal(none));
    assert.deepEqual([none.lines, none.perMinute], [[], null]);
    assert.match(none.warnings.join(), /Lines before \S+ \S+ UTC were not read/);
  });
}
