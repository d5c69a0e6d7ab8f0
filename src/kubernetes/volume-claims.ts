// Says which claims a PersistentVolume belongs to.

import type { V1PersistentVolume } from "@kubernetes/client-node";
import { type Kube, textAt } from "../core/kube/fields.ts";
import { type KubeObject, type Locator, resourceName } from "../core/kube/kube.ts";
import { distinct } from "../core/lists.ts";
import type { Place } from "../core/policy/policy.ts";

export const isVolume = (object: Pick<Locator, "kind">): boolean => resourceName(object) === "persistentvolumes";

/** A released volume still names its deleted claim, and holds that claim's data. */
export function claimsOf(states: readonly (KubeObject | null)[]): Pick<Place, "claims"> {
  const claims = states
    .map((volume: Kube<V1PersistentVolume> | null) => ({
      namespace: textAt(volume, "spec", "claimRef", "namespace"),
      name: textAt(volume, "spec", "claimRef", "name"),
    }))
    .filter(({ namespace }) => namespace !== "");
  return claims.length === 0 ? {} : { claims: distinct(claims) };
}
