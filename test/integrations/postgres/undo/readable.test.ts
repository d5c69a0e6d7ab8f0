// Tests which entries of `hiddenColumns` keep a column of saved rows from being shown.
import assert from "node:assert/strict";
import { test } from "node:test";
import { listReadable } from "../../../../src/integrations/postgres/undo/readable.ts";
import { catalogWith, savedOrders } from "./orders.ts";

const shownWith = (hidden) => listReadable(catalogWith(), [savedOrders], { hiddenColumns: [hidden] });

test("a column that is hidden in the table or in a partition is not shown, nor is a generated one", async () => {
  for (const hidden of ["orders.state", "public.orders.state", "archive.orders_2020.state"])
    assert.deepEqual(await shownWith(hidden), [["id", "updated_at"]], hidden);
});

test("a hidden column of another table or schema hides nothing", async () => {
  for (const hidden of ["users.state", "archive.orders.state"])
    assert.deepEqual(await shownWith(hidden), [["id", "state", "updated_at", "words"]], hidden);
});
