// Tests how a table is arranged for a phone.
import assert from "node:assert/strict";
import { test } from "node:test";
import { tableLayout } from "../../src/commands/cluster/workloads/table-layout.ts";
import { phoneTable } from "../../src/core/messages/phone-table.ts";

const columns = ["NAMESPACE", "NAME", "READY", "STATUS"];
const arranged = (...rows: string[][]) => phoneTable({ caption: "pods", columns, rows }, tableLayout(columns));

test("the verdict stays where it is seen, else follows the name, else comes first", () => {
  assert.deepEqual(arranged(["a", "b", "1/1", "Ready"]).columns, columns);
  assert.deepEqual(arranged(["shop", "cart-0", "1/1", "Terminating"]).columns, [
    "NAME",
    "STATUS",
    "NAMESPACE",
    "READY",
  ]);
  const long = arranged(["shop", "checkout-rxp7gdc8nf-95m56", "0/1", "CrashLoopBackOff"]);
  assert.deepEqual(long.columns, ["STATUS", "NAME", "NAMESPACE", "READY"]);
  assert.deepEqual(long.rows, [["CrashLoopBackOff", "checkout-rxp7gdc8nf-95m56", "shop", "0/1"]]);
});

test("rows with a problem come first, and a pod that has completed is none", () => {
  const { columns: order, rows } = arranged(
    ["n", "a", "1/1", "Running"],
    ["n", "b", "0/1", "Completed"],
    ["n", "c", "1/2", "Running"],
    ["n", "d", "0/1", "Pending"],
  );
  assert.equal(rows.map((row) => row[order.indexOf("NAME")]).join(""), "cdab");
});

test("only a table that needs pages keeps its caption", () => {
  const rows = (length: number) => Array.from({ length }, () => ["n", "a", "1/1", "Running"]);
  assert.equal(arranged(...rows(10)).caption, undefined);
  assert.equal(arranged(...rows(11)).caption, "pods");
});
