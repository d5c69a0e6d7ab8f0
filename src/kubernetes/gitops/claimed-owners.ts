// Reads which GitOps app, Helm release or controller an object names as its owner.
// Anybody can copy a label, so only the app's own list of objects is proof.

import type { V1OwnerReference } from "@kubernetes/client-node";
import type { JsonObject } from "../../core/json/json.ts";
import { at, type KubeValue, listAt, textAt } from "../../core/kube/fields.ts";
import { appKinds } from "../../core/kube/gitops-app.ts";
import { type Locator, labelsOf } from "../../core/kube/kube.ts";

export interface Claim {
  readonly kind: keyof typeof appKinds;
  /** null: Argo CD's own namespace, which the object does not name. */
  readonly namespace: string | null;
  readonly name: string;
  /** Argo CD tracks by a label whose key is configurable. Then the name is a guess, and these are the next ones. */
  readonly otherwise?: readonly Claim[];
}

/** Before Argo CD 2.5 the manager was `argocd-application-controller`, and an object keeps that entry. */
export const isAppliedByArgo = (object: JsonObject): boolean =>
  listAt(object, "metadata", "managedFields").some(
    (set) => /^argocd-(application-)?controller$/.test(textAt(set, "manager")) && at(set, "subresource") === undefined,
  );

function argoClaim(instance: string): Claim {
  const [first = "", second] = instance.split("_");
  return { kind: "argo", namespace: second === undefined ? null : first, name: second ?? first };
}

const isValid = ({ name, namespace }: Claim): boolean => isName(name) && (namespace === null || isName(namespace));

/** Each guess that is tried costs up to two reads. */
const maxGuesses = 8;

/** Helm sets `app.kubernetes.io/instance` too, so a label counts only on an object that Argo CD has applied. */
function guessedClaims(object: JsonObject): readonly Claim[] {
  if (!isAppliedByArgo(object)) return [];
  const rank = (key: string) =>
    /argo/i.test(key) ? 0 : /instance/i.test(key) ? 1 : /^(app\.kubernetes\.io|helm\.sh)\//.test(key) ? 3 : 2;
  const values = Object.entries(labelsOf(object))
    .toSorted(([a], [b]) => rank(a) - rank(b))
    .map(([, value]) => value);
  const [first, ...otherwise] = [...new Set(values)].map(argoClaim).filter(isValid).slice(0, maxGuesses);
  return first === undefined ? [] : [{ ...first, otherwise }];
}

export function ownerClaims(object: JsonObject, { kind, namespace, name }: Locator): readonly Claim[] {
  const labels = labelsOf(object);
  const tracking = textAt(object, "metadata", "annotations", "argocd.argoproj.io/tracking-id");
  const [app = ""] = tracking.split(":");
  // ReplicaSets inherit the annotation. Cluster-scoped objects get the app's destination as their namespace.
  const isOwn =
    tracking.startsWith(`${app}:${kind.group}/${kind.kind}:${namespace === null ? "" : `${namespace}/`}`) &&
    tracking.endsWith(`/${name}`);
  const named = isOwn ? app : labels["argocd.argoproj.io/instance"];
  const flux = (["kustomization", "helmRelease"] as const).map((key) => ({
    kind: key,
    namespace: labels[`${appKinds[key].group}/namespace`] ?? namespace,
    name: labels[`${appKinds[key].group}/name`] ?? "",
  }));
  return (named === undefined ? [...flux, ...guessedClaims(object)] : [argoClaim(named), ...flux]).filter(isValid);
}

/** These names become parts of paths and commands. */
export const isName = (text: string): boolean => /^[a-z0-9][a-z0-9.-]{0,252}$/.test(text);

export function claimedHelmRelease(object: JsonObject): { readonly name: string; readonly namespace: string } | null {
  const annotation = (key: string) => textAt(object, "metadata", "annotations", `meta.helm.sh/release-${key}`);
  const release = { name: annotation("name"), namespace: annotation("namespace") };
  return isName(release.name) && isName(release.namespace) ? release : null;
}

export const controllerReference = (object: JsonObject): KubeValue<V1OwnerReference> | undefined =>
  listAt(object, "metadata", "ownerReferences").find((ref) => at(ref, "controller") === true);

/** Returns notes for the card. The bot can't know what an operator would do, so it never refuses. */
export function controllerNotes(object: JsonObject, operation: "update" | "delete"): readonly string[] {
  const parent = controllerReference(object);
  if (parent === undefined) return [];

  const controls = `${textAt(parent, "kind")} ${textAt(parent, "name")} controls ${textAt(object, "metadata", "name")}`;
  if (operation === "delete") return [`${controls} and may create it again.`];

  // Kubernetes' own controllers replace a pod, and never write it back.
  const isOfWorkload = textAt(object, "kind") === "Pod" && /^(?:apps|batch)\//.test(textAt(parent, "apiVersion"));
  return [
    isOfWorkload
      ? `${controls}. A pod that replaces it lacks this change.`
      : `${controls} and may overwrite this change.`,
  ];
}
