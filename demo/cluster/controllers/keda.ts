// Plays KEDA's operator: it keeps an HPA for each ScaledObject, and scales to and from zero. No trigger is ever active.
// Source: kedacore/keda, controllers/keda/scaledobject_controller.go and pkg/scaling/executor/scale_scaledobjects.go.

import { asNumber, asString, at, type JsonObject } from "../json.ts";
import { controllerReference, type KubeObject, keyOf } from "../object.ts";
import { AUTOSCALERS, setReplicas, targetOf } from "./autoscaler.ts";
import { type ControllerContext, kindOf, numberAt, owned, setStatus } from "./context.ts";

export const SCALED_OBJECTS = "keda.sh/scaledobjects";
const manager = "keda";

const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };

export const scaledObjectDefinition: JsonObject = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "scaledobjects.keda.sh" },
  spec: {
    group: "keda.sh",
    scope: "Namespaced",
    names: { kind: "ScaledObject", singular: "scaledobject", plural: "scaledobjects", shortNames: ["so"] },
    versions: [{ name: "v1alpha1", served: true, storage: true, schema, subresources: { status: {} } }],
  },
};

export function reconcileScaledObject(context: ControllerContext, scaled: KubeObject): void {
  // Scenes of failures bring a status of their own.
  if (at(scaled, "status", "conditions") !== undefined && at(scaled, "status", "scaleTargetKind") === undefined) return;
  const { registry } = context;
  const kind = kindOf(context, AUTOSCALERS);
  const [hpa] = owned(context, AUTOSCALERS, scaled);
  const scaleTargetRef = {
    apiVersion: asString(at(scaled, "spec", "scaleTargetRef", "apiVersion"), "apps/v1"),
    kind: asString(at(scaled, "spec", "scaleTargetRef", "kind"), "Deployment"),
    name: asString(at(scaled, "spec", "scaleTargetRef", "name")),
  };
  const target = targetOf(context, { ...scaled, spec: { scaleTargetRef } });
  if (target === undefined) return;
  const name = `keda-hpa-${scaled.metadata.name}`;
  const report = (type: string, reason: string): void => {
    const scaleTargetKind = `${scaleTargetRef.apiVersion}.${scaleTargetRef.kind}`;
    const conditions = [{ type, status: "True", reason }];
    setStatus(context, SCALED_OBJECTS, scaled, { scaleTargetKind, hpaName: name, conditions }, manager);
  };
  const pausedAt = scaled.metadata.annotations?.["autoscaling.keda.sh/paused-replicas"];
  if (pausedAt !== undefined || scaled.metadata.annotations?.["autoscaling.keda.sh/paused"] === "true") {
    if (hpa !== undefined) registry.delete(kind, keyOf(hpa), {});
    if (pausedAt !== undefined) setReplicas(context, target, Number(pausedAt), manager);
    report("Paused", "ScaledObjectPaused");
    return;
  }
  const min = numberAt(scaled, "spec", "minReplicaCount");
  const metric = { metric: { name: "s0-queue" }, target: { type: "AverageValue", averageValue: "5" } };
  const spec = {
    scaleTargetRef,
    minReplicas: Math.max(min, 1),
    maxReplicas: asNumber(at(scaled, "spec", "maxReplicaCount"), 100),
    metrics: [{ type: "External", external: metric }],
  };
  const { namespace = "" } = scaled.metadata;
  const metadata = { name, namespace, ownerReferences: [controllerReference(scaled)] };
  if (hpa === undefined) registry.create(kind, namespace, { metadata, spec }, { manager });
  else registry.update(kind, keyOf(hpa), { manager }, (current) => ({ ...current, spec }));
  const idle = at(scaled, "spec", "idleReplicaCount");
  // The real one first waits for its cooldown period.
  if (idle !== undefined || min === 0) setReplicas(context, target, asNumber(idle), manager);
  else if (numberAt(target.object, "spec", "replicas") < min) setReplicas(context, target, min, manager);
  report("Ready", "ScaledObjectReady");
}
