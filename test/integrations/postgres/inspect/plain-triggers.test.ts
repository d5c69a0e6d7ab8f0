// Tests which triggers count as only filling in columns of their own row.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findSetColumns } from "../../../../src/integrations/postgres/inspect/plain-triggers.ts";

test("a trigger that comes with PostgreSQL sets the column of its first argument, and other compiled code may do anything", () => {
  for (const [language, source, given, expected] of [
    ["c", "moddatetime", "updated_at\\000", ["updated_at"]],
    ["internal", "tsvector_update_trigger_byid", "words\\000pg_catalog.english\\000title\\000", ["words"]],
    ["internal", "suppress_redundant_updates_trigger", "", []],
    ["c", "check_foreign_key", "1\\000cascade\\000", null],
  ])
    assert.deepEqual(findSetColumns({ language, source, arguments: given }), expected, source);
});

test("a body counts as plain only in PL/pgSQL", () => {
  const trigger = { source: "BEGIN NEW.updated_at := now(); RETURN NEW; END;", arguments: "" };
  assert.deepEqual(findSetColumns({ ...trigger, language: "plpgsql" }), ["updated_at"]);
  assert.equal(findSetColumns({ ...trigger, language: "plperl" }), null);
});
