// Tests which outcome of maintenance follows from the catalog before and after it, and from the server's answer.
import assert from "node:assert/strict";
import { test } from "node:test";
import { dropIndexCommand } from "../../../src/core/sql/database-maintenance.ts";
import { toOutcome } from "../../../src/features/databases/maintenance/render.ts";
import { compareCatalog, noteCatalog } from "../../../src/integrations/postgres/maintenance/result.ts";

const index = (name: string, file: string, more = {}) => ({
  name,
  bareName: name,
  kind: "i",
  file,
  isTarget: true,
  isValid: true,
  ...more,
});
const table = (more = {}) => index("t", "0", { kind: "r", ...more });
const invalid = { isValid: false };
const answered = { cause: null, notices: { lines: [], warnings: 0, meanings: [] } };
const warned = { cause: null, notices: { ...answered.notices, warnings: 1 } };
const failed = { ...answered, cause: { kind: "error" } };
const create = { task: "create-index", risk: "concurrently", newIndex: "i" };
const reindex = { task: "reindex", risk: "concurrently" };
const vacuum = { task: "vacuum", risk: "vacuum" };

test("the catalog decides whether maintenance is done", () => {
  for (const [what, maintenance, before, after, end, expected] of [
    ["built while the bot was down", create, [], [index("i", "1")], null, "committed"],
    ["never sent", create, [], [], null, "not-committed"],
    ["IF NOT EXISTS over an invalid index", create, [], [index("i", "1", invalid)], answered, "not-committed"],
    ["another session took the name", create, [], [index("i", "1")], failed, "not-committed"],
    ["no name, and no answer", { ...create, newIndex: undefined }, [], [index("i", "1")], null, "unknown"],
    ["rebuilt", reindex, [index("i", "1")], [index("i", "2")], null, "committed"],
    ["valid, but the old one", reindex, [index("i", "1")], [index("i", "1")], null, "not-committed"],
    [
      "the old copy stays",
      reindex,
      [index("i", "1")],
      [index("i", "2"), index("o", "1", invalid)],
      null,
      "not-committed",
    ],
    ["vacuumed", vacuum, [table()], [table({ isVacuumed: true })], null, "committed"],
    ["skipped", vacuum, [table()], [table()], warned, "not-committed"],
    ["a view", vacuum, [], [], warned, "not-committed"],
    ["not analyzed", { ...vacuum, alsoAnalyzes: true }, [], [table({ isVacuumed: true })], null, "not-committed"],
    [
      "not rewritten",
      { ...vacuum, risk: "vacuum-full" },
      [table()],
      [table({ isVacuumed: true })],
      null,
      "not-committed",
    ],
  ]) {
    const result = compareCatalog(maintenance, { at: "0", relations: [], ...noteCatalog(maintenance, before) }, after);
    assert.equal(toOutcome({ database: "shop", sql: { maintenance }, end, why: null, result }).kind, expected, what);
  }
});

test("no command is offered for a name that chat could change", () => {
  assert.equal(dropIndexCommand("shop", 'public."ById"'), 'sql shop -- DROP INDEX CONCURRENTLY public."ById"');
  assert.equal(dropIndexCommand("shop", 'public."a`b"'), null);
});
