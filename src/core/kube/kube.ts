// Shared Kubernetes types and naming helpers: kinds, object references, API paths and write calls.

import type { ClusterName } from "../ids.ts";
import { type Json, type JsonObject, mapAt } from "../json/json.ts";
import { isBuiltInGroup } from "../policy/built-in-groups.ts";

/** A kind as a cluster's discovery serves it. */
export interface Kind {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  /** The plural of the URL, e.g. `deployments`. */
  readonly resource: string;
  readonly singular: string;
  readonly shortNames: readonly string[];
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  readonly subresources: readonly string[];
  /** Another API group has a kind of the same name, so object names must include the group. */
  readonly namesakes?: true;
}

/** One object of one cluster, by name. */
export interface Locator {
  readonly cluster: ClusterName;
  readonly kind: Kind;
  /** null for cluster-scoped kinds. */
  readonly namespace: string | null;
  readonly name: string;
}

/** A locator whose object was seen: another object of the same name has another uid. `""` before it exists. */
export interface ObjectRef extends Locator {
  readonly uid: string;
}

/** An object as the API server serves it. */
export type KubeObject = JsonObject;

/** How a write proves that the object is still the one that was read, and how version fields enter the call. */
type Guard =
  /** JSON patch: `test` operations on /metadata/uid and /metadata/resourceVersion come first. */
  | "json-patch-test"
  /** Server-side apply, merge patch, update: metadata.uid and metadata.resourceVersion in the body. */
  | "body-metadata"
  /** Delete: preconditions in DeleteOptions. */
  | "delete-preconditions"
  /** Eviction of a pod: the deletion's preconditions hold its uid. The pod's version does not matter. */
  | "eviction-preconditions"
  /** POST: the object must not exist. */
  | "create";

/** The exact call that carries out a change, without version fields. Path and query as on the wire. */
export interface Call {
  readonly method: "POST" | "PUT" | "PATCH" | "DELETE";
  /** e.g. `/apis/apps/v1/namespaces/shop/deployments/checkout/scale` */
  readonly path: string;
  readonly query: Readonly<Record<string, string>>;
  readonly contentType: string;
  readonly body: Json;
  readonly guard: Guard;
  /**
   * For an apply: whose fields go if the body lacks them, besides those of earlier applies. `others` includes
   * `superseded` (see `ManagerRole`). The digest covers the fields that go.
   */
  readonly removes?: "superseded" | "others";
}

export function isEviction({ guard }: Pick<Call, "guard">): boolean {
  return guard === "eviction-preconditions";
}

/** The field manager of every write. One name, or the bot would conflict with itself. */
export const fieldManager = "countersign";

/** The annotation that joins an object to the last request that changed it; a version field, outside every digest. */
export const requestAnnotation = "countersign.dev/request";

export function apiVersionOf(kind: Pick<Kind, "group" | "version">): string {
  return kind.group === "" ? kind.version : `${kind.group}/${kind.version}`;
}

/**
 * Returns `cluster:namespace/kind/name` with the kind in lower case, or `gateway.mesh.example` if another group has a
 * Gateway too. Built-in kinds always keep their plain names, because locks are held under these names.
 */
export function fullName(object: Locator): string {
  return formatNameWith(object, object.kind.namesakes === true && !isBuiltInGroup(object.kind.group));
}

/**
 * Like `fullName`, but adds the group to every ambiguous kind, even `service.v1`. Typed in a command, it means only
 * this object.
 */
export function typedName(object: Locator): string {
  return formatNameWith(object, object.kind.namesakes === true);
}

function formatNameWith({ cluster, kind, namespace, name }: Locator, withGroup: boolean): string {
  const word = kind.singular === "" ? kind.kind.toLowerCase() : kind.singular;
  const place = namespace === null ? "" : `${namespace}/`;
  return `${cluster}:${place}${withGroup ? `${word}.${kind.group || kind.version}` : word}/${name}`;
}

/** Returns the kind for a sentence: `Deployment`, or `Gateway (mesh.example)` if another group has a Gateway too. */
export function kindTitle({ kind, group, version, namesakes }: Kind): string {
  return namesakes === true ? `${kind} (${group || version})` : kind;
}

/** The object's URL path on its API server. */
export function pathOf(object: Locator, subresource?: string): string {
  const root = object.kind.group === "" ? `/api/${object.kind.version}` : `/apis/${apiVersionOf(object.kind)}`;
  const place = object.namespace === null ? "" : `/namespaces/${encodeURIComponent(object.namespace)}`;
  const tail = subresource === undefined ? "" : `/${subresource}`;
  return `${root}${place}/${object.kind.resource}/${encodeURIComponent(object.name)}${tail}`;
}

/** The URL path of the kind's collection, for creation and lists. */
export function collectionPath(kind: Kind, namespace: string | null): string {
  const root = kind.group === "" ? `/api/${kind.version}` : `/apis/${apiVersionOf(kind)}`;
  const place = namespace === null || !kind.namespaced ? "" : `/namespaces/${encodeURIComponent(namespace)}`;
  return `${root}${place}/${kind.resource}`;
}

export function labelsOf(object: KubeObject): Record<string, string> {
  const pairs = Object.entries(mapAt(object, "metadata", "labels"));
  return Object.fromEntries(pairs.filter((pair): pair is [string, string] => typeof pair[1] === "string"));
}

/** `deployments.apps`, `pods`: as kubectl prints resources. */
export function resourceName(object: { readonly kind: Pick<Kind, "group" | "resource"> }): string {
  return object.kind.group === "" ? object.kind.resource : `${object.kind.resource}.${object.kind.group}`;
}

/** `cluster:namespace/deployments.apps/name`: no two objects share it. */
export function exactName(object: Locator): string {
  const place = object.namespace === null ? "" : `${object.namespace}/`;
  return `${object.cluster}:${place}${resourceName(object)}/${object.name}`;
}

/**
 * Converts `cronjobs.batch` to `cronjob.batch`, as rules name kinds. Only for resources named in the source: a cluster
 * reports its own singulars.
 */
export function singularOf(resource: string): string {
  const [plural = "", ...group] = resource.split(".");
  const singular = plural.replace(/ies$/, "y").replace(/(?<=ss)es$|s$/, "");
  return [singular, ...group.filter((part) => part !== "")].join(".");
}
