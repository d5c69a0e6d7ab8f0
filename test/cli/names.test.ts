// Tests that CLI commands still accept their names from earlier releases, and that help shows the current ones.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findCommand, helpText } from "../../src/cli/commands.ts";
import { runCli } from "./capture.ts";

test("countersign move is migrate-to-postgres, and help shows the new name alone", () => {
  assert.equal(findCommand("move"), findCommand("migrate-to-postgres"));
  assert.match(helpText(), /^ {2}migrate-to-postgres /m);
  assert.doesNotMatch(helpText(), /^ {2}move /m);
});

test("a configuration that is not there is named, with the flag for another one", async () => {
  for (const argv of [["policy", "check"], ["rbac"], ["audit", "verify"], ["migrate"]]) {
    const { code, err } = await runCli(argv, {});
    assert.notEqual(code, 0, argv.join(" "));
    assert.match(err, /countersign\.yaml not found.*--config FILE/, argv.join(" "));
  }
});
