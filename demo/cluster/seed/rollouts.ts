// The namespace `releases`: a canary of Argo Rollouts that waits to be promoted, and one that was a Deployment.
import { templateHash } from "../identity.ts";
import { at, clone, ensureObject, type JsonObject } from "../json.ts";
import { controllerReference } from "../object.ts";
import type { ObjectAccess } from "../objects.ts";
import { namespace, podTemplate, selectorOf } from "./workload.ts";

const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };

export const rolloutDefinition: JsonObject = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "rollouts.argoproj.io" },
  spec: {
    group: "argoproj.io",
    scope: "Namespaced",
    names: { kind: "Rollout", singular: "rollout", plural: "rollouts", shortNames: ["ro"] },
    versions: [{ name: "v1alpha1", served: true, storage: true, schema, subresources: { status: {} } }],
  },
};

export const releaseOf = (name: string, tag: string): JsonObject =>
  podTemplate({ namespace: "releases", name, image: `registry.example/${name}:${tag}`, cpu: "10m" });

/** A canary with two pauses, unless `spec` says otherwise. */
export function rollout(name: string, spec: JsonObject): JsonObject {
  const steps = [{ setWeight: 25 }, { pause: {} }, { setWeight: 50 }, { pause: {} }];
  return {
    apiVersion: "argoproj.io/v1alpha1",
    kind: "Rollout",
    metadata: { name, namespace: "releases" },
    spec: { replicas: 4, selector: { matchLabels: selectorOf(name) }, strategy: { canary: { steps } }, ...spec },
  };
}

/**
 * As Argo's guide to migrating leaves it: the Deployment keeps the template and the selector and has no pods, and the
 * autoscaler targets the Rollout.
 */
export function migrated(name: string, { deployment = name, namespace = "releases" } = {}): readonly JsonObject[] {
  const selector = { matchLabels: selectorOf(deployment) };
  const workloadRef = { apiVersion: "apps/v1", kind: "Deployment", name: deployment };
  const strategy = { canary: { steps: [{ setWeight: 50 }, { pause: {} }] } };
  const target = { apiVersion: "argoproj.io/v1alpha1", kind: "Rollout" };
  return [
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: deployment, namespace },
      spec: { replicas: 0, selector, template: releaseOf(deployment, "v1") },
    },
    { ...target, metadata: { name, namespace }, spec: { replicas: 2, workloadRef, strategy } },
    {
      apiVersion: "autoscaling/v2",
      kind: "HorizontalPodAutoscaler",
      metadata: { name, namespace },
      spec: { scaleTargetRef: { ...target, name }, minReplicas: 2, maxReplicas: 6 },
    },
  ];
}

/** After `seedRollouts`. `readers` may then see the namespace's pods and logs. */
export function seedMigratedRollout(objects: ObjectAccess, readers: string): void {
  for (const object of migrated("ranking")) objects.put(object);
  const apiGroup = "rbac.authorization.k8s.io";
  objects.put({
    apiVersion: `${apiGroup}/v1`,
    kind: "RoleBinding",
    metadata: { name: "acme:reader", namespace: "releases" },
    roleRef: { apiGroup, kind: "ClusterRole", name: "acme:reader" },
    subjects: [{ apiGroup, kind: "Group", name: readers }],
  });
}

export function seedRollouts(objects: ObjectAccess): void {
  objects.put(rolloutDefinition);
  objects.put(namespace("releases", {}));
  const template = releaseOf("recommender", "v1");
  const hash = templateHash(template);
  ensureObject(template, "metadata", "labels")["rollouts-pod-template-hash"] = hash;
  const labels = clone(at(template, "metadata", "labels"));
  const owner = objects.put({
    ...rollout("recommender", { template: releaseOf("recommender", "v2") }),
    status: { stableRS: hash },
  });
  objects.put({
    apiVersion: "apps/v1",
    kind: "ReplicaSet",
    metadata: {
      name: `recommender-${hash}`,
      namespace: "releases",
      labels,
      annotations: { "rollout.argoproj.io/revision": "1" },
      ownerReferences: [controllerReference(owner)],
    },
    spec: { replicas: 3, selector: { matchLabels: labels }, template },
  });
}
