// Tests that `helm upgrade --or-install` plans nothing for somebody who may not use the verb that it turns out to be.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../src/core/refusal.ts";
import { routeUpgradeOrInstall } from "../../../src/features/helm/upgrade-or-install.ts";
import { asker } from "../../approvals/fixtures.ts";
import { makePolicy, makeRule, start } from "../../approvals/make.ts";

function verb(name: string) {
  const observe = async () => refuse("no-such-target", `The planning of ${name} began.`, "Try again.");
  return { name, kind: "change", params: {}, needs: [], observe, decide: assert.fail };
}

function route(allowedVerb: string, history: readonly object[]) {
  const cluster = { info: { name: "production" }, helm: async () => ({ history: async () => history }) };
  const clusters = { get: () => cluster, all: () => [cluster.info] };
  const policy = makePolicy([makeRule("helm", { verbs: [allowedVerb] }, { kind: "allow" })]);
  const verbs = new Map([["helm install", verb("helm install")]]);
  const deps = { verbs, policy: () => policy, clock: { now: () => start } };
  const typed = {
    action: verb("helm upgrade"),
    args: { release: "cart", cluster: "production" },
    invocation: { verb: "helm upgrade", args: { orInstall: "company/site" } },
  };

  const planner = { deps, portsFor: () => ({ clusters }) };
  return routeUpgradeOrInstall(planner, typed, { commandContext: { person: asker } });
}

const answerTo = async (allowedVerb, history): Promise<string> => (await route(allowedVerb, history)).plan.message;

test("an installation is requested under its own verb, with the chart", async () => {
  const { invoked } = await route("helm install", []);
  assert.deepEqual(invoked.invocation, { verb: "helm install", args: { chart: "company/site" } });
});

test("a missing release is planned only for somebody who may install", async () => {
  assert.match(await answerTo("helm upgrade", []), /^There is no Helm release cart .*, so this is an installation\./);
  assert.equal(await answerTo("helm install", []), "The planning of helm install began.");
});

test("an existing release is planned only for somebody who may upgrade", async () => {
  const history = [{ revision: 1, status: "deployed" }];
  assert.match(await answerTo("helm install", history), /^Helm release cart .* exists, so this is an upgrade\./);
  assert.equal(await answerTo("helm upgrade", history), "The planning of helm upgrade began.");
});
