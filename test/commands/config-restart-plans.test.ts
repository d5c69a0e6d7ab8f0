// Tests what the policy is told about the restarts that follow a changed ConfigMap, and the dry run of each.
import assert from "node:assert/strict";
import { test } from "node:test";
import { planRestarts } from "../../src/commands/cluster/config/restarts.ts";
import { refuse } from "../../src/core/refusal.ts";
import { ownersOf } from "../kubernetes/pod-owner-samples.ts";
import { user } from "../support/config-maps.ts";
import { commandContext, refusedAs } from "./make.ts";

const forbidden = refuse("cluster-forbids", "The cluster forbids it.", "");

const clusterThat = (answers = {}) => ({
  info: { name: "production", environment: "production" },
  kindOf: async () => refuse("no-such-kind", "There is no such kind.", ""),
  preview: async () => ({}),
  mayWrite: async () => null,
  ...answers,
});

/** `byRole` has the cluster as it answers to a role, where that differs. */
async function plan(effects, { cluster = clusterThat(), byRole = {}, context = commandContext } = {}) {
  const users = [];
  for (const [object, effect] of effects) users.push({ ...(await ownersOf(object))[0], effect, ways: ["env"] });
  const clusters = { get: () => cluster, as: ({ role }) => ({ get: () => byRole[role] ?? cluster }) };
  return planRestarts({ clusters, cluster }, users, context);
}

const web = [user("web", {}), "restart"];

test("a user whose restart fails its dry run refuses the whole change", async () => {
  const cluster = clusterThat({ preview: async () => forbidden });
  assert.equal(
    refusedAs(await plan([web], { cluster })),
    "cluster-forbids: production:shop/deployment/web uses the changed values, and can't be restarted. The cluster forbids it. ",
  );
});

test("a forbidden restart names the missing right", async () => {
  const missing = refuse("cluster-forbids", "You may not patch deployments.", "Ask for that right.");
  const cluster = clusterThat({ preview: async () => forbidden, mayWrite: async () => missing });
  assert.match(refusedAs(await plan([web], { cluster })), /You may not patch deployments\. Ask for that right\.$/);
});

test("the dry run of a request's restart has the role of `restart`", async () => {
  const byRole = { restart: clusterThat({ preview: async () => forbidden }) };
  const context = { ...commandContext, requestId: "r1" };
  assert.match(refusedAs(await plan([web], { byRole, context })), /^cluster-forbids: /);
});

test("the bot's and Reloader's restarts are planned as changes, and the owner's are not", async () => {
  const { changes } = await plan([web, [user("mail", {}), "reloader"], [user("queue", {}), "owner"]]);
  assert.deepEqual(
    changes.map(({ object }) => object.name),
    ["web", "mail"],
  );
});

test("the risk of having an owner stays with the restarted workload, and is no risk of the plan", async () => {
  const annotations = { "meta.helm.sh/release-name": "shop" };
  const { risks, affected } = await plan([[user("web", {}, { annotations }), "restart"]]);
  assert.deepEqual(risks, []);
  assert.deepEqual(
    affected[0].risks.map(({ kind }) => kind),
    ["helm-owns"],
  );
});

test("only a run that Reloader starts is decided as `run`", async () => {
  const cronJob = (name) => user(name, {}, { kind: "CronJob" });
  const { runs } = await plan([web, [cronJob("report"), "reloader-run"], [cronJob("backup"), "next-run"]]);
  assert.deepEqual(
    runs.map(({ verb, sideEffect }) => [verb, sideEffect]),
    [["run", "Reloader also starts a run of CronJob report"]],
  );
});
