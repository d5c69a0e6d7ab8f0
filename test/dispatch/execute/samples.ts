// Changes of one ConfigMap, the states that it can be in, and the answers that a cluster gives about it.
import { asClusterName } from "../../../src/core/ids.ts";
import { type JsonObject, mapAt } from "../../../src/core/json/json.ts";
import { type Call, type KubeObject, type ObjectRef, pathOf } from "../../../src/core/kube/kube.ts";
import type { WriteOutcome } from "../../../src/core/ports/cluster-writes.ts";
import type { PreviewedChange } from "../../../src/core/records/object-change.ts";
import { refuse } from "../../../src/core/refusal.ts";
import { requestId } from "../../approvals/make.ts";

export const object: ObjectRef = {
  cluster: asClusterName("production"),
  kind: {
    group: "",
    version: "v1",
    kind: "ConfigMap",
    resource: "configmaps",
    singular: "configmap",
    shortNames: ["cm"],
    namespaced: true,
    verbs: ["get", "create", "patch", "delete"],
    subresources: [],
  },
  namespace: "shop",
  name: "logging",
  uid: "u1",
};

export function withData(data: JsonObject): KubeObject {
  return { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "logging", namespace: "shop" }, data };
}

export const before = withData({ level: "info" });
export const after = withData({ level: "debug" });
export const unapproved = withData({ level: "trace" });

/** The object as a cluster returns it. */
export function live(content: KubeObject, metadata: JsonObject = {}): KubeObject {
  return { ...content, metadata: { ...mapAt(content, "metadata"), uid: "u1", resourceVersion: "7", ...metadata } };
}

const patch: Call = {
  method: "PATCH",
  path: pathOf(object),
  query: {},
  contentType: "application/merge-patch+json",
  body: { data: { level: "debug" } },
  guard: "body-metadata",
};

export const update: PreviewedChange = { kind: "object", operation: "update", object, call: patch, before, after };

export const creation: PreviewedChange = {
  ...update,
  operation: "create",
  object: { ...object, uid: "" },
  call: { ...patch, method: "POST", path: "/api/v1/namespaces/shop/configmaps", body: after, guard: "create" },
  before: null,
};

export const deletion: PreviewedChange = {
  ...update,
  operation: "delete",
  call: { ...patch, method: "DELETE", body: {} },
  after: null,
};

export const eviction: PreviewedChange = {
  ...deletion,
  object: { ...object, kind: { ...object.kind, kind: "Pod", resource: "pods", singular: "pod", shortNames: ["po"] } },
  call: {
    ...patch,
    method: "POST",
    path: "/api/v1/namespaces/shop/pods/logging/eviction",
    body: {},
    guard: "eviction-preconditions",
  },
};

export const written: WriteOutcome = { kind: "written", stored: live(after), auditId: null };
export const unanswered = { kind: "unknown", says: "no answer" } as const;
export const conflict: WriteOutcome = { kind: "stale", says: "the object has been modified" };

export const unreachable = refuse("cluster-unreachable", "The cluster does not answer.", "Try again in a moment.");
export const forbidden = refuse("cluster-forbids", "The cluster forbids it.", "Ask its admin.");
export const frozen = refuse("frozen", "Changes there are frozen.", "Until when: `/ops freezes`");
export const refused: WriteOutcome = { kind: "refused", refusal: forbidden };

/** Makes a request a step of a runbook. */
export const inRun = { under: { request: requestId, met: null, step: "first", account: "runbooks" } };
