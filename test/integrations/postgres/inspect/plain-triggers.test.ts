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

test("a trigger that can put the old row in place of a changed one is not plain", () => {
  const [beforeUpdate, afterUpdate, insteadOfUpdate] = [19, 17, 81];
  const ifChanged = "IF row(NEW.*) IS DISTINCT FROM row(OLD.*) THEN";
  for (const [body, expected, type = beforeUpdate, operation = "update"] of [
    ["RETURN OLD;", null],
    ["NEW.at = now(); RETURN OLD;", null],
    [`${ifChanged} RETURN OLD; END IF; RETURN NEW;`, null],
    [`${ifChanged} NEW.at = now(); END IF; RETURN OLD;`, null],
    [`${ifChanged} NEW.at = now(); ELSE RETURN OLD; END IF; RETURN OLD;`, null],
    ["IF NEW IS DISTINCT FROM NEW THEN RETURN NEW; ELSE RETURN OLD; END IF;", null],
    ["RETURN NEW;", null, insteadOfUpdate],
    [`${ifChanged} NEW.at = now(); RETURN NEW; ELSE RETURN OLD; END IF;`, ["at"]],
    [`${ifChanged} NEW.at = now(); RETURN NEW; END IF; RETURN OLD;`, ["at"]],
    ["RETURN OLD;", [], afterUpdate],
    ["RETURN OLD;", [], beforeUpdate + 8, "delete"],
  ] as const) {
    const trigger = { language: "plpgsql", source: `BEGIN ${body} END`, arguments: "", type };
    assert.deepEqual(findSetColumns(trigger, operation), expected, body);
  }
});
