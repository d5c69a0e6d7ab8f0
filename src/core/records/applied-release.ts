// Types for an applied release: the objects that manifests have put into a cluster under one name. It is not Helm's.

import type { RequestId } from "../ids.ts";
import { apiVersionOf, type KubeObject, type Locator, type ObjectRef, resourceName } from "../kube/kube.ts";

export interface ReleaseId {
  readonly clusterUid: string;
  readonly name: string;
}

/** An object is a member only under this uid. Anybody who may patch could forge a label, so labels decide nothing. */
export interface Member {
  readonly key: string;
  readonly release: string;
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string | null;
  readonly name: string;
  /** Empty until the object's creation is confirmed. */
  readonly uid: string;
  /** For a Secret: a keyed digest of what was written. For a Job: the digest of the spec with which it has succeeded. */
  readonly digest?: string;
}

/** The part of a plan that concerns its release. It is outside the digest, since the plan's changes are all that is sent. */
export interface PlannedRelease extends ReleaseId {
  /** The objects that belong to it once the plan has run, changed or not. */
  readonly members: readonly Member[];
  /** The keys of former members that no longer exist. */
  readonly gone: readonly string[];
  /** The command that deletes the members which the file no longer has. */
  readonly deleteAbsent?: string;
  readonly hasUndo: boolean;
  /** The keys of the objects in which it replaces a copy of a Secret's value. The card of an undo would show that. */
  readonly withSecretCopy?: readonly string[];
  /** It leaves the users of changed configuration alone. The command's flags are erased when the request ends. */
  readonly skipsRestarts?: true;
  readonly undoes?: RequestId;
  /** The request that stopped, whose file this one applies again. */
  readonly continues?: RequestId;
  readonly concerned?: readonly ConcernedRelease[];
}

/** One member of a release that a plan joins or takes from, and of which it changes no object. */
export interface ConcernedRelease {
  readonly release: string;
  readonly object: ObjectRef;
  readonly labels: Readonly<Record<string, string>>;
}

/** One change of a request. */
export interface SavedWrite {
  readonly object: ObjectRef;
  readonly operation: "create" | "update" | "delete";
  readonly before: KubeObject | null;
  readonly after: KubeObject | null;
  readonly hasSecretCopy?: boolean;
}

/** The states of a Secret have keyed tags in place of its values. Only the call has those, and it is not saved. */
export function toSavedWrite(applied: Pick<PlannedRelease, "withSecretCopy">, change: SavedWrite): SavedWrite {
  const { object, operation, before, after } = change;
  const hasSecretCopy = applied.withSecretCopy?.includes(memberKey(object)) === true;
  return { object, operation, before, after, ...(hasSecretCopy && { hasSecretCopy }) };
}

/** A ConfigMap or a Secret that a request wrote before it stopped. */
export interface UnusedConfig {
  readonly write: SavedWrite;
  /** The full names of the workloads that have got new pods since. */
  readonly except: readonly string[];
}

/** What a request of a release would replace, in the order of its plan. It is stored encrypted. */
export interface SavedApply {
  readonly request: RequestId;
  readonly release: ReleaseId;
  readonly writes: readonly SavedWrite[];
  /** The command with its manifest, for a day after the request has stopped halfway. */
  readonly args?: Readonly<Record<string, string>>;
}

/** So many requests of each release can be undone. */
export const keptApplies = 10;

export const memberKey = (object: Omit<Locator, "cluster">): string =>
  `${resourceName(object)}/${object.namespace ?? ""}/${object.name}`;

export function toMember(release: string, ref: ObjectRef): Member {
  const { kind, namespace, name, uid } = ref;
  return { key: memberKey(ref), release, apiVersion: apiVersionOf(kind), kind: kind.kind, namespace, name, uid };
}

export const isOfKind = (object: Pick<Locator, "kind">, ...resources: readonly string[]): boolean =>
  resources.includes(resourceName(object));
