// Tests that everybody whose approval allows a change is looked up again right before it runs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { asGroupName, type GroupName } from "../../src/core/ids.ts";
import { toPersonRef } from "../../src/core/person.ts";
import type { People } from "../../src/core/ports/people.ts";
import type { Request } from "../../src/core/records/request.ts";
import { refreshIdentities } from "../../src/dispatch/decide/refresh-identities.ts";
import { approved } from "../approvals/fixtures.ts";
import { makePerson, makePolicy, start } from "../approvals/make.ts";

const groups = [asGroupName("on-call")];
const policy = () => ({ ...makePolicy([]), breakGlass: { groups } as never });

function forgotten(request: Request): { readonly people: readonly string[]; readonly groups: readonly GroupName[] } {
  let seen = { people: [] as readonly string[], groups: [] as readonly GroupName[] };
  const people = { forget: (ids, of) => (seen = { people: ids, groups: of }) } as Partial<People> as People;
  refreshIdentities({ people, policy }, request);
  return seen;
}

test("who asked, who voted and the groups by which they may", () => {
  assert.deepEqual(forgotten(approved()), { people: ["asker", "ann", "ben"], groups: ["platform", "leads"] });
});

test("who gains access by it, and who broke the glass, by their groups", () => {
  const used = {
    by: toPersonRef(makePerson("ona")),
    at: start,
    reason: "x",
    skipped: "",
    version: 1,
    digest: approved().plan.digest,
  };
  const request = {
    ...approved(),
    beneficiary: toPersonRef(makePerson("new")),
    brokenGlass: { ...used, throughFreezes: false, voidedAt: null },
  };
  const seen = forgotten(request);
  assert.deepEqual(seen.people.slice(0, 3), ["asker", "new", "ona"]);
  assert.ok(seen.groups.includes(asGroupName("on-call")));
});
