// Checks that a person's kept groups never outlast the lists of members that they came from.
import assert from "node:assert/strict";
import { test } from "node:test";
import { makeGroupLookup } from "../../../src/integrations/slack/group-lookup.ts";

const account = { id: "U1" };
const sre = { name: "sre", members: [] };
const listed = ["U1"];

const changes = [
  ["leaves the Slack user group", [{ group: sre, listed: ["U2"] }], []],
  ["loses a group that is gone", [], []],
  ["gets the name that a new policy gives", [{ group: { ...sre, name: "ops" }, listed }], ["ops"]],
  [
    "joins one more group",
    [
      { group: sre, listed },
      { group: { name: "dba", members: ["U1"] }, listed: [] },
    ],
    ["sre", "dba"],
  ],
];

for (const [what, lists, groups] of changes)
  test(`a person whose account is still cached ${what} at once`, () => {
    const lookupIn = makeGroupLookup((_, memberOf) => ({ groups: memberOf }));
    assert.deepEqual(lookupIn([{ group: sre, listed }])("U1", account), { groups: ["sre"] });
    assert.deepEqual(lookupIn(lists)("U1", account), { groups });
  });
