// Names the objects that a write affects besides its own, such as the contents of a deleted namespace.

import type { AffectedPlace, Affects, Place } from "./question-types.ts";

export type { AffectedPlace, Affects };

export const placeKey = ({ cluster, namespace, kind, name }: Pick<Place, "cluster" | "namespace" | "kind" | "name">) =>
  [cluster, namespace, kind, name].join("/");

/** For the steps of a runbook, several of which may write the same object. */
export function mergeAffects(all: readonly (Affects | undefined)[]): { readonly affects?: Affects } {
  const affects: Record<string, readonly AffectedPlace[]> = {};
  for (const [key, places] of all.flatMap((one) => Object.entries(one ?? {})))
    affects[key] = [...(affects[key] ?? []), ...places];
  return Object.keys(affects).length === 0 ? {} : { affects };
}

export function describeAffected(place: AffectedPlace): string {
  const { cluster, namespace, kind, name, resource, isHidden } = place;
  if (isHidden) return `${resource || "objects"} that the requester may not read`;
  const where = `${namespace === null ? "" : `in ${namespace} `}on ${cluster || "an unknown cluster"}`;
  if (place.isInEveryNamespace) return `rights in every namespace ${where}`;
  if (kind === "namespace" && namespace !== null)
    return place.operation === "delete" ? `everything ${where}` : `the Namespace ${name} on ${cluster}`;
  if (place.claims !== undefined && place.original !== undefined)
    return `the volume ${place.original.name}, whose claim ${namespace === null ? "can't be read" : `is ${where}`}`;
  if (kind === "") return `any object ${where}`;
  return name === "" ? `any ${resource} ${where}, which can't be listed` : `${kind.split(".")[0]}/${name} ${where}`;
}
