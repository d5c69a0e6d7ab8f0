// Tests that KEY=VALUE reaches a verb as it was meant, whatever Slack, a phone or a shell habit made of it.

import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { verbs } from "../../src/commands/index.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { escapedText } from "../../src/core/verbs/command-text.ts";
import { formatKeyValues, type KeyValue, readKeyValues, splitKeyValues } from "../../src/core/verbs/key-values.ts";
import { commandText } from "../../src/dispatch/resolve/command-text.ts";
import type { Parsed } from "../../src/dispatch/resolve/parsed.ts";
import { fillPairs } from "../../src/features/runbooks/build-steps.ts";
import { language } from "../../src/language/index.ts";
import { escapeShellArguments, withEscapedValues } from "../../src/language/parse/escape-values.ts";
import { parse } from "../../src/language/parse/parse.ts";
import { parseStepCommand } from "../../src/language/parse/step-command.ts";
import { tokenize } from "../../src/language/parse/tokens.ts";
import { translate } from "../../src/language/parse/tools/translate.ts";
import { runs } from "../support/property-runs.ts";

function parsed(slackText: string): Parsed {
  const result = parse(slackText, verbs);
  assert.ok(!isRefusal(result), `${slackText}: ${JSON.stringify(result)}`);
  return result;
}

function values(slackText: string): Readonly<Record<string, string | null>> {
  const pairs = readKeyValues(parsed(slackText).typed.variables ?? "");
  assert.ok(!isRefusal(pairs), slackText);
  return Object.fromEntries(pairs.map(({ key, value }) => [key, value]));
}

const kept: readonly (readonly [typed: string, value: string | null])[] = [
  ...["1.10", "no", "007", "a=b", "", "-Xmx1g", "--dry-run", "because", "for", "it's", "a,b", "*", "cache:prod:"].map(
    (value) => [`A=${value}`, value] as const,
  ),
  ["A-", null],
  ['A=""', ""],
  ['A="--dry-run"', "--dry-run"],
  ['A="  two  words "', "  two  words "],
  ['"A=two words"', "two words"],
  ["A='in on for 1h because -n x B=1 C-'", "in on for 1h because -n x B=1 C-"],
  ['A={"a":[1,"b"]}', '{"a":[1,"b"]}'],
  [`A='{"a": "b", "c": 1}'`, '{"a": "b", "c": 1}'],
  ['A="{"a": "b"}"', '{"a": "b"}'],
  [String.raw`A=C:\new\\table`, String.raw`C:\new\\table`],
  [String.raw`A="^\d+ \w"`, String.raw`^\d+ \w`],
  [String.raw`A='dir\'`, "dir\\"],
  [String.raw`A=$'one\ntwo\'s \u00a0'`, "one\ntwo's \u00a0"],
  ['A="one\r\n\ttwo"', "one\n\ttwo"],
  ["A=“two words”", "two words"],
  ["A=‘it’s two’", "it’s two"],
  ['A="a — b, 1–2"', "a — b, 1–2"],
  ['A=`it\'s "x" :tada: *b*`', 'it\'s "x" :tada: *b*'],
  ["A=```two words```", "two words"],
  ["`A=1`", "1"],
  ["`A`=1", "1"],
  ["A='*.log*'", "*.log*"],
  ["A=🎉", "🎉"],
  ["A=<https://example.com/a?b=1&amp;c=2>", "https://example.com/a?b=1&c=2"],
  ["A=<https://example.com/|https://example.com>", "https://example.com"],
  ["A=<http://db.example.com:5432|DB.example.com:5432>", "DB.example.com:5432"],
  ["A=<mailto:ops@example.com|ops@example.com>", "ops@example.com"],
  ["A=<tel:5551234567|555-123-4567>", "555-123-4567"],
  ['A="<http://a.io|a.io>, <http://b.io|b.io>"', "a.io, b.io"],
  ['A="&lt;b&gt; &amp;amp; &lt;@U1&gt;"', "<b> &amp; <@U1>"],
];

test("Guarantee (input): a value reaches its verb as it was typed", () => {
  for (const [typed, value] of kept) {
    assert.deepEqual(values(`set env cart ${typed}`), { A: value }, typed);
    const line = parsed(`set env cart Z=1\u00a0${typed}\nY- for 1h —via helm because it's "late`);
    assert.deepEqual(values(escapedText(commandText(line.action, line.typed))), { Z: "1", A: value, Y: null }, typed);
    assert.deepEqual([line.typed.for, line.typed.via, line.reason, line.dryRun], ["1h", "helm", `it's "late`, false]);
  }
  assert.deepEqual(values("set env cart <http://app.name|app.name>=x"), { "app.name": "x" });
  assert.deepEqual(values("`set env cart A='a b'`"), { A: "a b" });
  assert.deepEqual(values("set env `cart` `A=1 B=2`"), { A: "1", B: "2" });
  assert.deepEqual({ ...parsed("set env A=1 job-").typed }, { variables: "A=1 job-" });
  assert.equal(parsed('set env cart A=1 --reason "B=2 is next"').reason, "B=2 is next");
});

const refused: readonly (readonly [typed: string, cause: RegExp])[] = [
  ["A=two words", /word after A is not KEY=VALUE.*A='two words'/],
  ["A=closed for lunch", /after “for”.*use quotes/],
  ["A=closed for an hour", /may be a time.*“for 1h”/],
  ["A=--fast --loose", /put that value in quotes/],
  ["A=on in prod", /word after A/],
  ["A= b", /word after A/],
  ["A = b", /no space around/],
  ["A=-Xmx1g -noverify", /word after A/],
  ["A=-Xmx1g -Dx=y", /word after A/],
  ['A=-Dx="a B=c"', /quote inside/],
  ['A={"a": 1}', /word after A/],
  ["A=1, B=2", /comma/],
  ['A="open', /not closed/],
  ['A="a","b"', /same quote/],
  [String.raw`A='it'\''s'`, /same quote/],
  [String.raw`A="{\"a\":1}"`, /backslash/],
  [String.raw`A=$'\q'`, /unknown escape/],
  ["A={“a”:1}", /curly quote/],
  ["A=—verbose", /long dash/],
  ['A="a\u00a0b"', /no-break.*\\u00a0/],
  ["A=a\u200bb", /U\+200B\) at position 2/],
  ['A="a\u202eb"', /U\+202E/],
  ["A\u200b=1", /character that no key/],
  ["B=1 \u0410=1", /key after B/],
  ["A=*bold*", /bold/],
  ["_A=1_", /italic/],
  ["*A=1*", /Remove bold/],
  ["A=x`y`", /code format/],
  ['A="done :tada:"', /emoji/],
  ["A=<@U024BE7LH|ana>", /mention/],
  ['A="in <#C024BE7LR|ops>"', /mention/],
  ["A=<!here>", /mention/],
  ["A=<https://evil.example|the good docs>", /link whose text/],
  ["A=<https://example.com/a|example.com/a>", /link whose text/],
  ["A=1 A=1", /given twice/],
  ["A=1 A-", /both set and removed/],
  ["A='x [redacted: JWT]'", /hidden secret/],
  [`A=${"x".repeat(100_001)}`, /at most 100000/],
  [Array.from({ length: 101 }, (_, at) => `A${at}=1`).join(" "), /at most 100 keys/],
];

test("Guarantee (input): a value that can be read in two ways is refused with the cause, and never cut", () => {
  for (const [typed, cause] of refused) {
    const result = parse(`set env cart ${typed}`, verbs);
    assert.ok(isRefusal(result), typed.slice(0, 80));
    assert.match(`${result.message} ${result.hint}`, cause, typed.slice(0, 80));
  }
});

test("kubectl's spellings of set env mean the same", () => {
  for (const line of [
    "kubectl set env deploy/cart -n shop -c app A='b c'",
    "kubectl set env deploy cart -nshop -c=app -e 'A=b c'",
    'kubectl set env -e A="b c" deploy/cart --namespace=shop --containers app --overwrite',
    '$ kubectl set env deploy/cart \\\n  --env="A=b c" --containers=app -n shop',
    'kubectl set env deploy/cart —env A="b c" -c app -n shop',
    'kubectl set env deploy/cart -eA="b c" -c app -n shop',
  ]) {
    const { typed, namespace } = parsed(line);
    assert.deepEqual(
      [{ ...typed }, namespace],
      [{ target: "deploy/cart", container: "app", variables: "A='b c'" }, "shop"],
      line,
    );
  }
});

test("kubectl's lines for resources and autoscalers are commands, and its other flags get an answer", () => {
  assert.deepEqual(
    { ...parsed("kubectl set resources deployment x -c=app --limits=cpu=200m,memory=512Mi").typed },
    { target: "deployment/x", container: "app", limits: "cpu=200m,memory=512Mi" },
  );
  assert.deepEqual(
    { ...parsed("kubectl autoscale deployment x --min=2 --max=10").typed },
    { target: "deployment/x", min: "2", max: "10" },
  );
  for (const [line, answer] of [
    ["set env deploy --all A=b", /changes one workload/],
    ["set resources deploy -l app=x --limits cpu=1", /changes one workload/],
    ["set env deploy/x --list", /To see the variables/],
    ["set env deploy/x --overwrite=false A=b", /always overwritten/],
    ["autoscale deploy/x --max 3 --cpu-percent=80", /only --min and --max/],
  ] as const) {
    const result = parse(`kubectl ${line}`, verbs);
    assert.match(isRefusal(result) ? result.hint : "", answer, line);
    assert.match(translated(`kubectl -n shop ${line}`)?.note ?? "", answer, line);
  }
});

function translated(line: string) {
  const words = tokenize(withEscapedValues(line, verbs));
  assert.ok(!isRefusal(words));
  return translate(words, verbs);
}

test("kubectl's lines with flags first, and its patches, are translated", () => {
  for (const [line, command] of [
    ["kubectl --context eu set env deploy x -e A=b C- -c app", "set env deploy/x C- --cluster eu A=b --container app"],
    ["oc -n a set resources sts/x --limits cpu=1", "set resources sts/x -n a --limits cpu=1"],
    ["k -n a autoscale deploy x --min 2 --max 3", "autoscale deploy/x -n a --min 2 --max 3"],
    [`kubectl patch cm x --type merge -p '{"data":{"a":"1.10","b":null}}'`, "set config cm/x a=1.10 b-"],
    [`kubectl patch hpa x -p '{"spec":{"maxReplicas":9}}'`, "autoscale hpa/x --max 9"],
    [`kubectl patch pvc x -p '{"spec":{"resources":{"requests":{"storage":"9Gi"}}}}'`, "expand pvc/x 9Gi"],
    [`kubectl patch cj x -p '{"spec":{"suspend":true}}'`, "pause cj/x"],
  ] as const)
    assert.equal(translated(line)?.command, command, line);
});

test("a shell's arguments are exact", () => {
  const words = escapeShellArguments(
    ["set", "env", "cart", `A="it's" <a:b> &amp;`, "B=*x*", "--from", "secret/a"],
    verbs,
    language,
  );
  assert.deepEqual(values(words.join(" ")), { A: `"it's" <a:b> &amp;`, B: "*x*" });
});

test("Guarantee (runbooks): a parameter stays a part of one value, and is never a key or a secret", () => {
  const step = parseStepCommand("set env cart A={{x}} B='&amp; {{x}}'", verbs);
  assert.ok(!isRefusal(step));
  const x = "1' C=2 --via helm";
  const filled = fillPairs(step, { x });
  assert.ok(!isRefusal(filled) && isRefusal(fillPairs(step, { x: "-Ddb.password=pear" })));
  assert.deepEqual(values(`set env cart ${filled.variables}`), { A: x, B: `&amp; ${x}` });
  for (const pair of ["{{x}}", "{{x}}=1", "DB_PASSWORD={{x}}", "URL=postgres://app:{{x}}@db"])
    assert.ok(isRefusal(parseStepCommand(`set env cart ${pair}`, verbs)), pair);
});

const pieces = [
  ..."\"'`\\ \n\r\t=,;-$*_~<>&|:{}@#“”‘’«—–\u00a0\u200b\u202e\ufdd0\0é🎉",
  ...[
    "\ud83d",
    "&amp;",
    "<@U1>",
    "<http://a|b>",
    ":tada:",
    " because ",
    " for 1h",
    " --dry-run",
    " B=1",
    "$'",
    "```",
    "x",
  ],
];
const value = fc.oneof(
  fc.array(fc.constantFrom(...pieces), { maxLength: 8 }).map((all) => all.join("")),
  fc.string({ unit: "binary", maxLength: 6 }),
  fc.constant(null),
);
const key = fc.constantFrom("A", "_b", "c.d", "e-", "for", "because", "0", "__proto__");
const anyPairs = fc.uniqueArray(fc.record({ key, value }, { noNullPrototype: true }), {
  minLength: 1,
  maxLength: 3,
  selector: (pair: KeyValue) => pair.key,
});

test("Guarantee (input): a stored command, a button and a schedule read back to the same values", async () => {
  const { action } = parsed("set env cart A=1");
  const law = fc.property(anyPairs, (pairs) => {
    const typed = { target: "shop/cart", variables: formatKeyValues(pairs), for: "1h" };
    assert.deepEqual(splitKeyValues(typed.variables), pairs);
    fc.pre(!isRefusal(readKeyValues(typed.variables)));
    const command = commandText(action, typed);
    assert.doesNotMatch(command, /[`\n]/);
    const scheduled = parsed(escapedText(`schedule "${command}" daily at 09:00`)).typed.command ?? "";
    for (const text of [command, escapedText(command), scheduled]) {
      const again = parsed(`${text} -n shop because it is "late"`);
      assert.deepEqual([{ ...again.typed }, again.reason, again.dryRun], [typed, "it is late", false]);
    }
  });
  await fc.assert(law, { numRuns: runs(400) });
});
