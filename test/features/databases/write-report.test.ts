// Tests who gets the notices of a write.
import assert from "node:assert/strict";
import { test } from "node:test";
import { listForRequester, listWarnings } from "../../../src/features/databases/write/report.ts";
import { startReport } from "../../../src/integrations/postgres/write/report.ts";

test("a warning after a flood is kept, but a named write without rows and an undo give nobody its text", () => {
  const { onNotice, addStatement, read } = startReport("UPDATE orders SET n = 1");
  for (let step = 0; step < 3_000; step += 1) onNotice({ severity: "NOTICE", message: `step ${step}` });
  onNotice({ severity: "WARNING", sqlState: "01000", message: "look at heron" });
  addStatement(1, "UPDATE 1");
  for (const [own, isShown] of [
    [{}, true],
    [{ name: "touch", otherKinds: ["read"] }, true],
    [{ name: "touch" }, false],
    [{ savedRows: { request: "r-4k7m2qx" } }, false],
  ]) {
    const sql = { kind: "write", maxRows: 1, tables: [], ...own };
    assert.equal(listForRequester(read(), sql).join().includes("heron"), isShown, JSON.stringify(own));
    assert.match(listWarnings(read(), { total: 1 }, sql).join(" "), /^Warning: the database sent 1 warning(?!.*heron)/);
  }
});
