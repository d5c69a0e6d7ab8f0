// Normalizes an object so that it can be compared with one made by the same steps elsewhere.
import { isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../../src/core/json/json.ts";
import { requestAnnotation } from "../../../src/core/kube/kube.ts";
import { lastAppliedAnnotation } from "../../../src/kubernetes/normalise.ts";

/** Without what the server counts and dates, managers' names, and our own mark of the request. */
export function comparable(item: Json): Json {
  const { status: _status, metadata: _metadata, ...object } = isJsonObject(item) ? item : {};
  const { annotations, labels = {}, finalizers = [] } = mapAt(item, "metadata");
  const { [requestAnnotation]: _request, ...notes } = mapAt(annotations) as Record<string, Json>;
  for (const place of ["deployment.kubernetes.io/revision", "meta.helm.sh/release-namespace"]) delete notes[place];
  const applied = notes[lastAppliedAnnotation];
  const spec = mapAt(object, "spec");
  const { clusterIP: _ip, clusterIPs: _ips, ...rest } = spec;
  const owners = listAt(item, "metadata", "managedFields")
    .filter((entry) => textAt(entry, "manager") !== "kube-controller-manager")
    .map((entry) => [textAt(entry, "operation"), withoutMark(mapAt(entry, "fieldsV1"))] as const)
    .map((entry) => JSON.stringify(entry))
    .sort();
  return {
    ...object,
    ...(isJsonObject(object.spec) ? { spec: rest } : {}),
    labels,
    finalizers,
    owners,
    annotations:
      typeof applied === "string" ? { ...notes, [lastAppliedAnnotation]: withoutPlace(applied) } : { ...notes },
  };
}

function withoutPlace(applied: string): Json {
  const object = JSON.parse(applied) as JsonObject;
  const { namespace: _namespace, annotations, ...metadata } = mapAt(object, "metadata");
  const { [requestAnnotation]: _request, ...notes } = mapAt(annotations);
  return { ...object, metadata: { ...metadata, annotations: notes } };
}

/** Owned paths without our mark; a map that only stood for it goes too. */
function withoutMark(fields: JsonObject): JsonObject {
  const kept = Object.entries(fields).flatMap(([name, below]) => {
    if (name === `f:${requestAnnotation}`) return [];
    const left = withoutMark(mapAt(fields, name));
    return Object.keys(left).length === 0 && Object.keys(mapAt(below)).length > 0 ? [] : [[name, left]];
  });
  return Object.fromEntries(kept) as JsonObject;
}

/** Where nothing changes nothing is written: who owns the fields then stays as it was, too. */
export const withoutOwners = (object: Json | undefined): Json => ({ ...mapAt(object), owners: [] });
