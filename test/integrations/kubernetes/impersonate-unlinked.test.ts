// Tests the cluster identity of people without a sign-in.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ImpersonationConfig } from "../../../src/core/config/config.ts";
import type { Person } from "../../../src/core/person.ts";
import { mapCaller } from "../../../src/integrations/kubernetes/impersonate.ts";

const mapping: ImpersonationConfig = {
  user: { claim: "email", prefix: "oidc:" },
  groups: { from: "idp", prefix: "oidc:", only: null },
  uidClaim: null,
  extra: {},
  unlinked: { user: "guest", groups: ["guests"] },
};

test("the groups that the mapping gives to people without a sign-in don't expire", () => {
  const person = { name: "ana", isLapsed: true } as Person;
  assert.deepEqual(mapCaller("prod", mapping, { kind: "person", person, role: "restart" }), {
    user: "guest",
    uid: null,
    groups: ["guests", "countersign:approved:restart"],
    extra: {},
  });
});
