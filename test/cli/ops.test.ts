// Tests the parts of `countersign ops` that need no bot: its options, its exit codes, the patch of an edit, and its help.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { jsonPatch } from "../../demo/cluster/patch/json-patch.ts";
import { mergePatch } from "../../demo/cluster/patch/merge-patch.ts";
import { patchOfEdit } from "../../src/cli/ops/edit-patch.ts";
import { withValues } from "../../src/cli/ops/helm-values.ts";
import { readOptions } from "../../src/cli/ops/options.ts";
import { exitCodes, planOutcome } from "../../src/cli/ops/outcome.ts";
import type { Terminal } from "../../src/cli/ops/terminal.ts";
import { splitLine } from "../../src/cli/ops/tool-line.ts";
import type { SpelledPatch } from "../../src/commands/cluster/patches/between.ts";
import { verbs } from "../../src/commands/index.ts";
import { at, type Json, type JsonObject } from "../../src/core/json/json.ts";
import type { TerminalPlan } from "../../src/core/ports/terminal.ts";
import { requestStates } from "../../src/core/records/request-states.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import type { AnyAction } from "../../src/core/verbs/action.ts";
import { escapedText } from "../../src/core/verbs/command-text.ts";
import { placeLine } from "../../src/features/agents/terminal/place.ts";
import { spellLine } from "../../src/features/agents/terminal/words.ts";
import { parse } from "../../src/language/parse/parse.ts";
import { flagsOf } from "../../src/language/parse/tools/account.ts";
import { byPath } from "../architecture/graph.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { runCli } from "./capture.ts";

test("the reason ends at a flag, and nothing after the dashes is an option", () => {
  const read = (...argv: string[]) => [readOptions(argv).words.join(" "), readOptions(argv).reason];
  assert.deepEqual(read("restart", "a", "because", "it", "hangs", "-n", "shop"), ["restart a -n shop", "it hangs"]);
  assert.deepEqual(read("restart", "because of -n x", "--cluster=b"), ["restart --cluster=b", "-n x"]);
  assert.deepEqual(read("--reason", "--json", "restart", "a"), ["restart a", "--json"]);
  assert.deepEqual(read("exec", "a", "--", "b", "because", "--no-wait"), ["exec a -- b because --no-wait", null]);
  assert.deepEqual(read("logs", "--grep", "because", "a"), ["logs --grep because a", null]);
});

test("its help loads only the list of commands, and -h among a command's words is no success", async () => {
  const loaded = new Set(["src/cli.ts", "src/cli/run.ts"]);
  for (const file of loaded)
    for (const { target, kind } of byPath.get(file)?.imports ?? []) if (kind === "static") loaded.add(target);
  const heavy = [...loaded].filter(
    (path) => !/^(?:node:|src\/(?:cli|core)\b)/.test(path) || /^src\/cli\/(?:ops|agent)/.test(path),
  );
  assert.deepEqual(heavy, []);

  assert.match((await runCli(["ops", "--help"])).out, /^countersign ops /);
  const env = { XDG_CONFIG_HOME: "/nonexistent" };
  for (const argv of [
    ["restart", "a", "--reason", "-h"],
    ["exec", "a", "--", "df", "-h"],
  ]) {
    const { code, err } = await runCli(["ops", ...argv], env);
    assert.deepEqual([code, /not signed in/.test(err)], [1, true]);
  }
});

test("each end of a request has its exit code, and only done has 0", () => {
  const codeOf = (more: Partial<TerminalPlan>) =>
    exitCodes[planOutcome([], { isOver: true, reach: "whole", nextPlan: null, ...more } as TerminalPlan).kind];
  assert.deepEqual(
    requestStates.filter((state) => codeOf({ state }) === 0),
    ["done"],
  );
  const ends = ["denied", "expired", "failed", "unknown", "unconfirmed", "cancelled"] as const;
  assert.deepEqual(
    ends.map((state) => codeOf({ state })),
    [3, 4, 5, 6, 6, 7],
  );
  assert.deepEqual(
    [true, false].map((isOver) => codeOf({ state: "done", reach: "first-part", isOver })),
    [5, 8],
  );
});

function parseWords(...words: string[]) {
  const text = spellLine(words, verbs);
  const parsed = isRefusal(text) ? text : parse(escapedText(text), verbs);
  return isRefusal(parsed) ? assert.fail(parsed.message) : parsed;
}

test("queries, SQL and commands reach the parser as the shell passed them", () => {
  const query = 'sum by (pod) (rate(x{a="b c"}[5m])) > 1';
  assert.equal(parseWords("metrics", query, "--since", "1h").typed.query, query);
  assert.equal(parseWords("sql", "shop", "--", "select 'a  b' -- <c>").typed.statement, "select 'a  b' -- <c>");
  assert.equal(
    parseWords("exec", "a", "--", "sh", "-c", "echo <a> & b", "because").typed.command,
    "sh -c 'echo <a> & b' 'because'",
  );
  for (const word of ['"quoted"', "it's so", "a&amp;b", "<@U1>", 'say "x"'])
    assert.equal(parseWords("logs", "a", "--grep", word).typed.grep, word);
});

test("with several clusters, a change goes to that of the current context, or is refused", () => {
  const facts = { clusters: ["production", "staging"], isChange: true };
  const clusterOf = (name: string, ...words: string[]) => {
    const parsed = parseWords(...words);
    const placed = placeLine(parsed, { name, namespace: null }, facts);
    return isRefusal(placed)
      ? placed.hint
      : (placed.withPlace(parsed).cluster ?? placed.withPlace(parsed).typed.cluster);
  };
  assert.deepEqual([clusterOf("staging", "restart", "a"), clusterOf("staging", "apply")], ["staging", "staging"]);
  assert.equal(clusterOf("staging", "apply", "--cluster", "production"), "production");
  assert.equal(clusterOf("staging", "delete", "clusterrole", "system:old"), "staging");
  assert.equal(clusterOf("staging", "restart", "production:shop/a"), undefined);
  assert.equal(clusterOf("gke_acme_staging", "apply"), "Add --cluster production or --cluster staging");
});

test("a flag of a verb that takes files keeps its value, though the line is put in another order", () => {
  const hasDocument = ({ params }: AnyAction) => Object.values(params).some(({ place }) => place === "document");
  for (const action of verbs.values()) {
    const isNamed = /^(?:delete|patch|helm install|helm upgrade)$/.test(action.name);
    const isApplied = hasDocument(action) && /(?:apply|diff)$/.test(action.name);
    if (!isNamed && !isApplied) continue;

    const flags = [...flagsOf(action)].filter(([name, kind]) => kind === "value" && name !== "reason");
    const line = splitLine([...action.name.split(" "), ...flags.flatMap(([name]) => [`--${name}`, `of-${name}`])]);
    const strays = line.words.filter((word) => word.startsWith("of-"));
    assert.deepEqual(strays, [], action.name);
  }
});

test("Helm's values keep their types, and what --set can't say is refused", async (t) => {
  const words = async (...texts: string[]) => {
    const files = texts.flatMap((text) => ["-f", writeTemporaryFile(t, "values.yaml", text)]);
    const read = await withValues(splitLine(["helm", "upgrade", "blog", ...files]), {} as Terminal);
    return isRefusal(read) ? read.message : read.words.slice(3).join(" ");
  };
  assert.equal(
    await words("image: { tag: '1' }\nreplicas: 2", "replicas: 3\nhosts: [a, b]\na.b: x,y"),
    "--set-string image.tag=1 --set replicas=3 --set-string hosts={a,b} --set-string a\\.b=x\\,y",
  );
  for (const text of ["a: 0.5", "a: []", "a: {}", "a: [{ b: 1 }]"])
    assert.match(await words(text), /can't say exactly/);
});

/** Only the server can apply a strategic patch, and a custom resource gets none. */
function applyPatch(object: JsonObject, { type, body }: SpelledPatch): Json {
  const copy = JSON.parse(JSON.stringify({ object, body }));
  return type === "json" ? jsonPatch(copy.object, copy.body) : mergePatch(copy.object, copy.body);
}

const roundTrip = (value: unknown): JsonObject => JSON.parse(JSON.stringify(value));
const shown = fc.constantFrom("1", "2", "***", "a=***");
const variables = fc.uniqueArray(fc.record({ name: fc.constantFrom("A", "B", "C", "D"), value: shown }), {
  selector: ({ name }) => name,
});
const objects = fc
  .record({
    apiVersion: fc.constant("example.com/v1"),
    env: variables,
    args: fc.array(shown, { maxLength: 4 }),
    data: fc.dictionary(fc.constantFrom("x", "y"), shown),
  })
  .map(roundTrip);

test("Guarantee (secrets): The patch of an edit gives the edited object, and leaves each hidden value under its name", async () => {
  await fc.assert(
    fc.property(objects, objects, fc.constantFrom("env", "args", "data"), (before, other, field) => {
      const after = roundTrip({ ...before, [field]: at(other, field) });
      const patch = patchOfEdit(before, after);
      if (isRefusal(patch)) return assert.match(JSON.stringify(after[field]), /\*\*\*/);
      assert.deepEqual(applyPatch(before, patch), after);

      const stored = JSON.stringify(before).replaceAll(
        /"name":"(\w)","value":"([^"]*)\*\*\*/g,
        '"name":"$1","value":"$2secret of $1',
      );
      const written = JSON.stringify(applyPatch(JSON.parse(stored.replaceAll("***", "secret")), patch));
      assert.doesNotMatch(written, /\*\*\*|"name":"(\w)","value":"[^"]*secret of (?!\1)/);
    }),
    { numRuns: 300 },
  );
});
