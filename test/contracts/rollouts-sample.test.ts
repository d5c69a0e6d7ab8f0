// Runs the Argo Rollouts contract against the demo's fake controller.

import { test } from "node:test";
import { migrated, rolloutDefinition } from "../../demo/cluster/seed/rollouts.ts";
import { namespace as namespaceOf } from "../../demo/cluster/seed/workload.ts";
import { grantPrinted, startLinkedTestEnv } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { workloadVerbsContract } from "./rollout-workload-verbs.ts";
import {
  contractConfig,
  expiringClock,
  livingPods,
  namespace,
  type RolloutHarness,
  rolloutContract,
  viewers,
} from "./rollouts.ts";
import { workloadRefContract } from "./workload-ref.ts";

test("Guarantee (delivery): A change to a Rollout is reported as done only after its controller has acted on it", async (t) => {
  const place = await startLinkedTestEnv(t, { config: contractConfig });
  const { objects } = place.cluster;
  for (const object of [rolloutDefinition, namespaceOf(namespace, {}), ...viewers("oidc:readers")]) objects.put(object);
  await grantPrinted(place.cluster, place.configFile, ["--namespaces", namespace]);
  const { clock, expire } = expiringClock();
  await place.startBot({ pace: noRateLimit, clock });
  const labels = { "argo-rollouts.argoproj.io/controller-instance-id": "gone" };
  const bed: RolloutHarness = {
    place,
    expire,
    migrate: (name, deployment) => migrated(name, { deployment }).map((object) => objects.put(object)),
    put: (object) => objects.put(object),
    edit: (kind, name, patch) => objects.edit({ kind, namespace, name }, patch),
    get: async (kind, name) => JSON.parse(JSON.stringify(objects.get({ kind, namespace, name }))),
    pods: async (name) => livingPods(JSON.parse(JSON.stringify(objects.list("Pod", namespace))), name),
    stopController: () => objects.edit({ kind: "Rollout", namespace, name: "web" }, { metadata: { labels } }),
  };
  await workloadRefContract(t, bed);
  await workloadVerbsContract(t, bed);
  await rolloutContract(t, bed);
});
