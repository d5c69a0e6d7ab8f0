// Runs the access target contract on SCIM 2.0, plus tests specific to SCIM.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { fakeScim } from "../../../demo/fakes/scim/fake.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { scim } from "../../../src/integrations/scim/index.ts";
import type { ScimSettings } from "../../../src/integrations/scim/target.ts";
import { accessTargetContract, signedIn, type TargetHarness } from "../../contracts/access-targets.ts";
import { portOf, serveFake } from "../../support/serve-fake.ts";

async function open(t: TestContext) {
  const server = await serveFake(t, fakeScim());
  const opened = (settings: ScimSettings, token?: string) =>
    portOf(t, scim, server, { settings, title: "Example IdP", ...(token === undefined ? {} : { token }) });
  const { settings } = server;
  const bench: TargetHarness = {
    api: server,
    secret: "wrong-secret",
    role: "g-breakers",
    target: opened(settings),
    retired: opened({ ...settings, groups: [] }),
    unauthorized: opened(settings, "wrong-secret"),
    ana: { sub: "00u1" },
    ben: { sub: "00u2" },
    stranger: { sub: "00u9" },
  };
  return { ...bench, settings, opened };
}

accessTargetContract("SCIM", open);

test("a deactivated user, and one of two of the same name, is nobody", async (t) => {
  const { target } = await open(t);
  const gone = await target.memberOf(signedIn("gone", { sub: "00u3" }));
  assert.match(isRefusal(gone) ? gone.message : "", /deactivated/);
  const twin = await target.memberOf(signedIn("twin", { sub: "00u4" }));
  assert.match(isRefusal(twin) ? twin.message : "", /more than one person/);
});

test("a claim is a value and never a part of the filter", async (t) => {
  const { target } = await open(t);
  const sly = await target.memberOf(signedIn("mallory", { sub: '00u9" or externalId eq "00u1' }));
  assert.equal(isRefusal(sly) ? sly.code : "found", "target-refuses");
});

test("a group that is not there is no group without members", async (t) => {
  const { target, settings, opened } = await open(t);
  const ana = { id: "2819c223", name: "ana" };
  const seen = await target.observe(ana, "g-renamed");
  assert.equal(isRefusal(seen) ? seen.code : seen, "no-such-role");
  const missing = await opened({ ...settings, groups: ["g-breakers", "g-renamed"] }).examine();
  assert.match(missing?.message ?? "", /Example IdP shows no group g-renamed/);
});
