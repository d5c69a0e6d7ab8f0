// Runs the access target contract on GitHub teams, plus tests specific to GitHub.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { fakeGitHub } from "../../../demo/fakes/github/fake.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { github } from "../../../src/integrations/github/index.ts";
import { accessTargetContract, signedIn, type TargetHarness } from "../../contracts/access-targets.ts";
import { portOf, serveFake } from "../../support/serve-fake.ts";

async function open(t: TestContext) {
  const server = await serveFake(t, fakeGitHub());
  const { settings } = server;
  const bench: TargetHarness = {
    api: server,
    secret: "wrong-secret",
    role: "breakers",
    target: portOf(t, github, server, { settings }),
    retired: portOf(t, github, server, { settings: { ...settings, teams: [] } }),
    unauthorized: portOf(t, github, server, { settings, token: "wrong-secret" }),
    ana: { github_id: "101" },
    ben: { github_id: "102" },
    stranger: { github_id: "999" },
  };
  return { ...bench, server };
}

accessTargetContract("GitHub", open);

test("whoever is not in the organization is refused, and no invitation is sent", async (t) => {
  const { target, server } = await open(t);
  const outsider = await target.memberOf(signedIn("outsider", { github_id: "103" }));
  assert.ok(!isRefusal(outsider));
  const outcome = await target.add(outsider, "breakers", 8_000);
  assert.match(outcome.kind === "refused" ? outcome.refusal.message : "", /no member of the organization example-org/);
  assert.equal(server.invited.size, 0);
});

test("a login that changed hands carries nothing with it: the account's number decides", async (t) => {
  const { target, server } = await open(t);
  const ana = await target.memberOf(signedIn("ana", { github_id: "101" }));
  assert.ok(!isRefusal(ana));
  server.logins.set("101", "ana-renamed");
  server.logins.set("104", "ana");
  await target.add(ana, "breakers", 8_000);
  assert.deepEqual([...server.team], ["ana-renamed"]);
});

test("a team that was renamed, or is hidden, says nothing of its members: it is not taken for ended", async (t) => {
  const { target, server } = await open(t);
  const ana = await target.memberOf(signedIn("ana", { github_id: "101" }));
  assert.ok(!isRefusal(ana));
  await target.add(ana, "breakers", 8_000);
  server.children.clear();
  server.slugs.delete("breakers");
  const seen = await target.observe(ana, "breakers");
  assert.equal(isRefusal(seen) ? seen.code : seen, "no-such-role");
  assert.match((await target.examine())?.message ?? "", /GitHub shows no team breakers/);
});

test("who is a member by a child team too is told of it: that cannot be ended here", async (t) => {
  const { target, server } = await open(t);
  const ana = await target.memberOf(signedIn("ana", { github_id: "101" }));
  assert.ok(!isRefusal(ana));
  server.children.add("ana");
  await target.add(ana, "breakers", 8_000);
  await target.remove(ana, "breakers", 8_000);
  assert.deepEqual(await target.observe(ana, "breakers"), {
    isMember: true,
    otherwise: "by its child team breakers-night.",
  });
});
