// Tests the summary of a plan with many objects.
import assert from "node:assert/strict";
import { test } from "node:test";
import { groupedCode } from "../../src/changes/render/grouped-changes.ts";
import { hideSecrets } from "../../src/dispatch/output/clean.ts";
import { creation } from "../dispatch/execute/samples.ts";

function summaryOf(kind: string, resource = "", count = 1): string {
  const object = { ...creation.object, kind: { ...creation.object.kind, kind, resource }, name: "db-url-b6c84hgt57" };
  const piece = groupedCode(Array.from({ length: count }, () => ({ ...creation, object })));
  assert.ok(piece.kind === "code");
  return hideSecrets(piece.text, []);
}

test("the name of a Secret is not taken for its value", () => {
  assert.equal(summaryOf("Secret"), "+ create 1 Secret object: db-url-b6c84hgt57");
  assert.match(summaryOf("SealedSecret"), /: db-url-b6c84hgt57$/);
  assert.equal(summaryOf("Service"), "+ create 1 Service: db-url-b6c84hgt57");
});

test("several objects of a kind are counted in the plural", () => {
  assert.match(summaryOf("ServiceAccount", "serviceaccounts", 4), /^\+ create 4 ServiceAccounts: db-url/);
  assert.match(summaryOf("NetworkPolicy", "networkpolicies", 2), /^\+ create 2 NetworkPolicies: db-url/);
  assert.match(summaryOf("Endpoints", "endpoints", 2), /^\+ create 2 Endpoints objects: db-url/);
  assert.match(summaryOf("Secret", "secrets", 2), /^\+ create 2 Secret objects: db-url/);
});
