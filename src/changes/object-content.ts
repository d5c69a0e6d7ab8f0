// Builds an object change's part of the plan digest: its identity, the exact call and each changed field.

import { createHmac } from "node:crypto";
import { isJsonObject, type Json, type JsonObject, mapAt } from "../core/json/json.ts";
import type { ObjectRef } from "../core/kube/kube.ts";
import type { PreviewedChange } from "../core/records/object-change.ts";
import { fieldDifferences } from "../kubernetes/diff.ts";
import { boundContent } from "./bound.ts";
import type { Identities, Under } from "./change-view.ts";

export function objectContent(change: PreviewedChange, under: Under): Json {
  const { call } = change;
  return {
    kind: "object",
    object: identityOf(change.object, under.identities),
    operation: change.operation,
    ...(change.statusFields === undefined ? {} : { status: mapAt(change.before, "status") }),
    ...boundContent(change),
    call: {
      method: call.method,
      path: call.path,
      query: call.query,
      contentType: call.contentType,
      guard: call.guard,
      body: sealed(change, under.key),
    },
    fields: fieldDifferences(change.before, change.after).map((field) => ({
      path: field.path,
      before: field.before ?? null,
      after: field.after ?? null,
    })),
  };
}

export function identityOf(object: ObjectRef, identities: Identities): JsonObject {
  const clusterUid = identities.get(object.cluster);
  if (clusterUid === undefined) throw new Error(`cluster ${object.cluster} of a plan has no identity`);
  const { group, version, kind } = object.kind;
  return {
    cluster: object.cluster,
    clusterUid,
    group,
    version,
    kind,
    namespace: object.namespace,
    name: object.name,
    uid: object.uid,
  };
}

export function holdsSecrets(change: PreviewedChange): boolean {
  if (change.object.kind.kind !== "Secret" || change.object.kind.group !== "") return false;
  return isJsonObject(change.call.body) && ("data" in change.call.body || "stringData" in change.call.body);
}

function sealed(change: PreviewedChange, key: string): Json {
  const { body } = change.call;
  if (!holdsSecrets(change) || !isJsonObject(body)) return body;
  const seal = (values: Json | undefined): JsonObject => (isJsonObject(values) ? sealAll(values, key) : {});
  return { ...body, data: seal(body.data), stringData: seal(body.stringData) };
}

function sealAll(values: JsonObject, key: string): JsonObject {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, sealOne(JSON.stringify(value), key)]));
}

export function sealText(values: Readonly<Record<string, string>>, key: string): JsonObject {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, sealOne(value, key)]));
}

function sealOne(value: string, key: string): string {
  return `hmac-sha256:${createHmac("sha256", key).update(value, "utf8").digest("hex")}`;
}
