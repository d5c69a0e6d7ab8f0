// Tests the summary of a plan with many objects.
import assert from "node:assert/strict";
import { test } from "node:test";
import { groupedCode } from "../../src/changes/render/grouped-changes.ts";
import { hideSecrets } from "../../src/dispatch/output/clean.ts";
import { creation } from "../dispatch/execute/samples.ts";

function summaryOf(kind: string): string {
  const object = { ...creation.object, kind: { ...creation.object.kind, kind }, name: "db-url-b6c84hgt57" };
  const piece = groupedCode([{ ...creation, object }]);
  assert.ok(piece.kind === "code");
  return hideSecrets(piece.text, []);
}

test("the name of a Secret is not taken for its value", () => {
  assert.equal(summaryOf("Secret"), "+ create 1 Secret objects: db-url-b6c84hgt57");
  assert.match(summaryOf("SealedSecret"), /: db-url-b6c84hgt57$/);
  assert.equal(summaryOf("Service"), "+ create 1 Service: db-url-b6c84hgt57");
});
