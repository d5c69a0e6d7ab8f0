// Tests when saved columns follow a rename, and when they count as missing.
import assert from "node:assert/strict";
import { test } from "node:test";
import { followRenames } from "../../../../src/integrations/postgres/undo/renames.ts";
import { catalogWith, savedOrders } from "./orders.ts";

const follow = (present, saved = savedOrders) => followRenames(catalogWith(present), [saved]);
const asSaved = (...missing) => ({ tables: [savedOrders], missing });
const renamed = ["id", "status", "updated_at", "words"];

test("a renamed column gets its present name", async () => {
  const { tables, missing } = await follow({ columns: renamed });
  const [{ columns, setColumns }] = tables;
  assert.deepEqual([columns[1].name, columns[1].formerName, setColumns, missing], ["status", "state", ["status"], []]);
});

test("a column is not followed into another table of the same name", async () => {
  assert.deepEqual(await follow({ id: "17000", columns: renamed }), asSaved("public.orders.state"));
});

test("no column takes the name of a dropped one", async () => {
  const found = await follow({ columns: ["id", null, "state", "words"] });
  assert.deepEqual(found, asSaved("public.orders.state", "public.orders.updated_at"));
});

test("a column that was dropped and added again is missing", async () => {
  const found = await follow({ columns: ["id", null, "updated_at", "words", "state"] });
  assert.deepEqual(found, asSaved("public.orders.state"));
});

test("a table that has another name now is missing as a whole", async () => {
  assert.deepEqual(await follow({ name: "public.purchases" }), asSaved("public.orders"));
});

test("in rows of an older release, a column that a trigger overwrites does not count as set by the write", async () => {
  const { tables } = await follow({}, { ...savedOrders, id: undefined, setColumns: ["state", "updated_at"] });
  assert.deepEqual(tables[0].setColumns, ["state"]);
});
