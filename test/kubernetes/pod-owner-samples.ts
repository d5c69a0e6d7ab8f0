// Builds a cluster that lists given workloads and pods, and reads them as the owners of pods.
import assert from "node:assert/strict";
import type { JsonObject } from "../../src/core/json/json.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { listPodOwners } from "../../src/kubernetes/config-maps/pod-owners.ts";
import { kind } from "../dispatch/clusters.ts";

const groups = {
  Deployment: "apps",
  StatefulSet: "apps",
  Rollout: "argoproj.io",
  CronJob: "batch",
  Job: "batch",
  Pod: "",
};
const kinds = Object.entries(groups).map(([name, group]) =>
  kind(`${name.toLowerCase()}s`, group, { kind: name, shortNames: [] }),
);

export const clusterWith = (objects: readonly JsonObject[]) =>
  ({
    info: { name: "production" },
    kinds: async () => kinds,
    list: async (query) => ({ items: objects.filter((object) => object.kind === query.kind.kind) }),
  }) as never;

export async function ownersOf(...objects: readonly JsonObject[]) {
  const owners = await listPodOwners(clusterWith(objects), "shop");
  assert.ok(!isRefusal(owners), JSON.stringify(owners));
  return owners;
}
