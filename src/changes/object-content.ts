// Builds an object change's part of the plan digest: its identity, the exact call and each changed field.

import { createHmac } from "node:crypto";
import { isJsonObject, type Json, type JsonObject, mapAt } from "../core/json/json.ts";
import type { ObjectRef } from "../core/kube/kube.ts";
import type { PreviewedChange } from "../core/records/object-change.ts";
import { sendsSecretData } from "../core/records/secret-input.ts";
import { fieldDifferences } from "../kubernetes/diff.ts";
import { boundContent } from "./bound-fields.ts";
import type { DigestContext, Identities } from "./change-view.ts";

export function objectContent(change: PreviewedChange, context: DigestContext): Json {
  const { call } = change;
  return {
    kind: "object",
    object: identityFields(change.object, context.identities),
    operation: change.operation,
    ...(change.statusFields === undefined ? {} : { status: mapAt(change.before, "status") }),
    ...boundContent(change),
    call: {
      method: call.method,
      path: call.path,
      query: call.query,
      contentType: call.contentType,
      guard: call.guard,
      body: bodyWithHashedSecrets(change, context.key),
    },
    fields: approvedFields(change),
    ...(change.awaits === undefined ? {} : { awaits: change.awaits }),
    ...(change.isAwaited && { isAwaited: true }),
    ...(change.awaitsAll && { awaitsAll: true }),
  };
}

/** Each field that changes, with its value before and after. */
export function approvedFields({ before, after, overwrites }: PreviewedChange): readonly JsonObject[] {
  const baseline = overwrites === undefined ? before : withEmptyAnnotation(before, overwrites);
  return fieldDifferences(baseline, after).map((field) => ({
    path: field.path,
    before: field.before ?? null,
    after: field.after ?? null,
  }));
}

function withEmptyAnnotation(object: JsonObject | null, key: string): JsonObject {
  const metadata = mapAt(object, "metadata");
  return { ...object, metadata: { ...metadata, annotations: { ...mapAt(metadata, "annotations"), [key]: "" } } };
}

export function identityFields(object: ObjectRef, identities: Identities): JsonObject {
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

function bodyWithHashedSecrets(change: PreviewedChange, key: string): Json {
  const { body } = change.call;
  if (!sendsSecretData(change) || !isJsonObject(body)) return body;
  const hashValues = (values: Json | undefined): JsonObject =>
    isJsonObject(values) ? hmacJsonValues(values, key) : {};
  return { ...body, data: hashValues(body.data), stringData: hashValues(body.stringData) };
}

function hmacJsonValues(values: JsonObject, key: string): JsonObject {
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => [name, hmacValue(JSON.stringify(value), key)]),
  );
}

export function hmacTextValues(values: Readonly<Record<string, string>>, key: string): JsonObject {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, hmacValue(value, key)]));
}

function hmacValue(value: string, key: string): string {
  return `hmac-sha256:${createHmac("sha256", key).update(value, "utf8").digest("hex")}`;
}
