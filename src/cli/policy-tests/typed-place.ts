// Reads the place of a case from a command as people type it. No cluster is asked, so nothing is looked up by its name.

import { spelledKind } from "../../approvals/lint/kinds.ts";
import { singularOf } from "../../core/kube/kube.ts";
import type { Place } from "../../core/policy/policy.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { TargetSpec } from "../../core/verbs/params.ts";
import { isBuiltInKind } from "../../dispatch/parse/kind-names.ts";
import { readTarget } from "../../dispatch/parse/target.ts";
import { type PlaceContext, readPlace } from "./place.ts";

/** From `--cluster` and `--namespace`, or from the channel. */
export interface Scope {
  readonly cluster: string | null;
  readonly namespace: string | null;
}

export interface TargetContext {
  readonly spec: Pick<TargetSpec, "kinds" | "scope" | "inEnvironment">;
  readonly flags: Scope;
  readonly channel: Scope;
}

export type TypedPlace = { readonly place: Place; readonly warning?: string } | { readonly message: string };

/** `text` is "" for a command without a target, which is then about its namespace or cluster. */
export function readTypedPlace(
  text: string,
  { spec, flags, channel }: TargetContext,
  context: PlaceContext,
): TypedPlace {
  const kinds = spec.kinds.map(singularOf);
  const ownKind = (word: string) => kinds.find((kind) => [word, singularOf(word)].includes(kind.split(".")[0] ?? ""));
  const isKind = (word: string) =>
    word.includes(".") || isBuiltInKind(word) || ownKind(word) !== undefined || flags.namespace !== null;
  const parts = readTarget(text, isKind);
  const isClusterName = spec.scope !== "object" && context.clusters.some(({ name }) => name === text);
  // The spellings of `places`, such as production:/node/a, work in a command too.
  if (isRefusal(parts) || isClusterName) return toTypedPlace(readPlace(text, context));
  const cluster = parts.cluster ?? flags.cluster ?? channel.cluster;
  const usesChannelScope = parts.cluster === null && (channel.cluster === null || cluster === channel.cluster);
  const namespace = parts.namespace ?? flags.namespace ?? (usesChannelScope ? channel.namespace : null);
  const placeAt = (path: string) => toTypedPlace(readPlace(`${cluster === null ? "" : `${cluster}:`}${path}`, context));
  if (parts.name === null) return placeAt(namespace === null ? "" : `${namespace}/`);
  const isWord = parts.kind === null && parts.namespace === null;
  if (isWord && (spec.scope === "place" || (spec.scope !== "object" && namespace === null)))
    return placeAt(`${parts.name}/`);
  // A verb that takes a namespace or any object, like `diagnose`, is mostly asked about a workload.
  const defaultKind = kinds[0] ?? (spec.scope === "object" ? undefined : "deployment.apps");
  const written = parts.kind?.toLowerCase();
  const kind = written === undefined ? defaultKind : (ownKind(written) ?? spelledKind(written));
  if (kind !== undefined && isClusterWide(kind)) return placeAt(`${parts.namespace ?? ""}/${kind}/${parts.name}`);
  if (kind !== undefined && namespace !== null) return placeAt(`${namespace}/${kind}/${parts.name}`);
  const message = `“${text}” names no ${namespace === null ? "namespace" : "kind"}, and no cluster is asked here. Write it as NAMESPACE/KIND/NAME.`;
  // For compatibility, such a case still loads, as a question about the namespace of that name.
  const asNamespace = isWord && namespace === null ? placeAt(`${parts.name}/`) : { message };
  return "message" in asNamespace ? asNamespace : { ...asNamespace, warning: `${message} It is read as a namespace.` };
}

const toTypedPlace = (read: Place | { readonly message: string }): TypedPlace =>
  "message" in read ? read : { place: read };

const isClusterWide = (kind: string): boolean =>
  /^(node|namespace|persistentvolume|storageclass|clusterrole|clusterrolebinding|customresourcedefinition)(\.|$)/.test(
    kind,
  );
