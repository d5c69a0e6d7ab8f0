// Tests that a read from a terminal loads little: its start counts against kubectl's whole time.
import assert from "node:assert/strict";
import { test } from "node:test";
import { byPath } from "../architecture/graph.ts";

const loaded = new Set(["src/cli.ts", "src/cli/run.ts", "src/cli/ops.ts"]);
for (const file of loaded)
  for (const { target, kind } of byPath.get(file)?.imports ?? []) if (kind === "static") loaded.add(target);

test("`countersign ops` starts with two small libraries, and without SQLite and the redaction of secrets", () => {
  const libraries = [...loaded].filter((path) => !/^(src\/|node:)/.test(path));
  assert.deepEqual(libraries.toSorted(), ["@exodus/bytes/encoding-lite.js", "eventsource-parser"]);
  assert.deepEqual(
    [...loaded].filter((path) => path === "node:sqlite" || path.startsWith("src/core/secrets/")),
    [],
  );
});
