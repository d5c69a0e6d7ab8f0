// Lists the places that apply the rules for logs. All other code gets its text from them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sources } from "./graph.ts";

const filesWith = (pattern: RegExp): readonly string[] =>
  sources.filter(({ text }) => pattern.test(text)).map(({ file }) => file);

test("Guarantee (secrets): The rules for logs are applied where outside text enters, and by no verb or feature", () => {
  const outsideAdapters = filesWith(/\b(?:redactLog|maskLog|redactOutput)\b/).filter(
    (file) => !/^src\/(?:integrations|core\/secrets)\//.test(file),
  );
  assert.deepEqual(outsideAdapters, [
    // A plugin's error, and any error that reaches the bot's own log.
    "src/app/plugins/load.ts",
    "src/cli/log.ts",
    // It shortens a text, and so must redact it first.
    "src/core/text/one-line.ts",
    // A database's rows and errors, once they are decoded.
    "src/dispatch/output/clean.ts",
    "src/kubernetes/pod-output.ts",
    // Any field of a listing, before a path or a filter takes it from its name.
    "src/kubernetes/print/redact.ts",
  ]);
});

test("only these files read what a pod wrote unredacted, and each redacts it by the pod's spec", () => {
  const readers = filesWith(/\bwithRows: true|\.logs\(\{[^}]*\bwhole\b/);
  assert.deepEqual(readers, ["src/features/exec/collector.ts", "src/features/quality/model/read-job.ts"]);
  for (const file of readers) assert.ok(filesWith(/\bpodRedactor\(/).includes(file), file);
});

test("whoever searches a log system passes on the specs of the pods", () => {
  assert.deepEqual(filesWith(/\bchooseLogServer\(/), filesWith(/\bspecRedaction\(/));
});
