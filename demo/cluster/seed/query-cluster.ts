// Seeds the workers of the data team's Trino, which are too few for the fake Trino's queries.
import { asObject, at, type JsonObject } from "../json.ts";
import type { ObjectAccess } from "../objects.ts";
import { statefulSet } from "./workload.ts";

const place = { namespace: "data", name: "query-cluster" };

export function queryCluster(namespace = place.namespace): JsonObject {
  const workers = statefulSet({
    ...place,
    namespace,
    image: "registry.acme.example/data/trino:434",
    labels: { team: "data-platform" },
    replicas: 2,
    cpu: "250m",
    memory: "1Gi",
  });
  return { ...workers, spec: { ...asObject(workers.spec), podManagementPolicy: "Parallel" } };
}

const found = (objects: ObjectAccess) => objects.get({ kind: "StatefulSet", ...place });

export function seedQueryCluster(objects: ObjectAccess): void {
  if (found(objects) === undefined) objects.put(queryCluster());
}

export const queryWorkers = (objects: ObjectAccess): number =>
  Number(at(found(objects), "status", "readyReplicas") ?? 0);
