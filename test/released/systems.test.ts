// Tests that a past release's example policy, which names no external system, opens none, old or new.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { simulateQuestion } from "../../src/dispatch/plan/simulate.ts";
import { systems } from "../../src/integrations/index.ts";
import { releases } from "./releases.ts";

for (const { name, directory } of releases) {
  const { policy, clusters, access } = readConfig(join(directory, "countersign.example.yaml"));
  const everybody = {
    userId: "U1",
    groups: policy.groups.map((group) => group.name),
    assurance: "linked-step-up",
  } as const;
  const environmentOf = () => clusters[0]?.environment ?? "";
  const place = {
    cluster: clusters[0]?.name ?? "",
    environment: environmentOf(),
    namespace: null,
    kind: "",
    name: "",
    labels: {},
  };

  for (const verb of systems.flatMap((system) => system.verbs))
    test(`${name}: its example policy lets nobody use ${verb.name}`, () => {
      const asked = {
        verb: verb.name,
        args: {},
        who: everybody,
        beneficiary: null,
        places: [place],
        risks: [],
        dryRun: false,
        now: 0,
      };
      const question = simulateQuestion({ verbs: new Map([[verb.name, verb]]), access, environmentOf }, asked);
      assert.equal(decidePolicy(policy, question).kind, "deny");
    });
}
