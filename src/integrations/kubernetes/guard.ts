// Builds the body of a write: the approved canonical body, plus the version guards and the request annotation.
import { canonicalJson } from "../../core/json/digest.ts";
import { isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { type Call, type KubeObject, requestAnnotation } from "../../core/kube/kube.ts";

export interface Versions {
  /** The object as just read; null for a creation. */
  readonly fresh: KubeObject | null;
  readonly requestId: string;
}

const annotationPointer = `/metadata/annotations/${requestAnnotation.replaceAll("~", "~0").replaceAll("/", "~1")}`;

/**
 * Returns the body to send. It adds the fresh object's uid and resourceVersion as the guard requires, and the request's
 * annotation unless a subresource is written. Throws if a guard needs a fresh object and there is none, or if the body
 * does not fit the guard, because such a call could not be guarded.
 */
export function guardedBody(call: Call, versions: Versions): string {
  const annotates = !isSubresource(call.path);
  switch (call.guard) {
    case "create":
      return canonicalJson(annotates ? withAnnotation(objectBody(call), versions.requestId) : objectBody(call));
    case "body-metadata": {
      const body = objectBody(call);
      const metadata = { ...mapAt(body, "metadata"), ...freshVersion(versions.fresh) };
      const guarded = { ...body, metadata };
      return canonicalJson(annotates ? withAnnotation(guarded, versions.requestId) : guarded);
    }
    case "delete-preconditions":
      return canonicalJson({
        ...(call.body === null ? {} : objectBody(call)),
        preconditions: freshVersion(versions.fresh),
      });
    case "eviction-preconditions": {
      const { uid } = freshVersion(versions.fresh);
      const deleteOptions = { ...mapAt(call.body, "deleteOptions"), preconditions: { uid } };
      return canonicalJson({ ...objectBody(call), deleteOptions });
    }
    case "json-patch-test":
      return canonicalJson(patchBody(call, versions, annotates));
  }
}

function patchBody(call: Call, versions: Versions, annotates: boolean): Json {
  if (!Array.isArray(call.body)) throw new Error("a JSON patch is a list of operations");
  const operations = listAt(call.body);
  const version = freshVersion(versions.fresh);
  const tests: readonly Json[] = [
    { op: "test", path: "/metadata/uid", value: version.uid },
    { op: "test", path: "/metadata/resourceVersion", value: version.resourceVersion },
  ];
  if (!annotates) return [...tests, ...operations];
  const isMissing = !isJsonObject(mapAt(versions.fresh ?? {}, "metadata").annotations);
  const createAnnotations: readonly Json[] = isMissing ? [{ op: "add", path: "/metadata/annotations", value: {} }] : [];
  const annotate: Json = { op: "add", path: annotationPointer, value: versions.requestId };
  return [...tests, ...createAnnotations, ...operations, annotate];
}

function freshVersion(fresh: KubeObject | null): { readonly uid: string; readonly resourceVersion: string } {
  const uid = textAt(fresh ?? {}, "metadata", "uid");
  const resourceVersion = textAt(fresh ?? {}, "metadata", "resourceVersion");
  if (uid === "" || resourceVersion === "") throw new Error("a guarded write needs the object as just read");
  return { uid, resourceVersion };
}

function objectBody(call: Call): JsonObject {
  if (!isJsonObject(call.body)) throw new Error(`the body of a call guarded by ${call.guard} is an object`);
  return call.body;
}

function withAnnotation(body: JsonObject, requestId: string): JsonObject {
  const metadata = mapAt(body, "metadata");
  const annotations = { ...mapAt(metadata, "annotations"), [requestAnnotation]: requestId };
  return { ...body, metadata: { ...metadata, annotations } };
}

/** A subresource's path has one more part than the object's own, as in `…/deployments/checkout/scale`. */
export function isSubresource(path: string): boolean {
  return objectPath(path) !== path;
}

/** The path of the object that a call's path is about, without its subresource. */
export function objectPath(path: string): string {
  const parts = path.split("/");
  // The parts start with ["", "api", version] or ["", "apis", group, version].
  const root = parts[1] === "api" ? 3 : 4;
  const namespaced =
    parts[root] === "namespaces" && parts.length > root + 2 && !/^(status|finalize)$/.test(parts[root + 2] ?? "");
  return parts.slice(0, root + (namespaced ? 4 : 2)).join("/");
}
