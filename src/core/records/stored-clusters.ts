// Reads the known clusters from their stored setting, and from a policy's source.

import { at, type Json, listAt, numberAt, textAt } from "../json/json.ts";
import type { ClusterIdentities } from "./cluster-identity.ts";
import type { KnownCluster } from "./known-clusters.ts";

/** Reads the setting `known-clusters`. Empty until a start of this version has stored it. */
export function parseKnownClusters(stored: Json): readonly KnownCluster[] {
  return listAt(stored).map((one) => {
    const message = textAt(one, "change", "says");
    const level = textAt(one, "change", "level") === "ok" ? "ok" : "warn";
    return {
      name: textAt(one, "name"),
      environment: textAt(one, "environment"),
      uid: textAt(one, "uid"),
      ...(at(one, "isRemoved") === true && { isRemoved: true }),
      ...(message !== "" && { change: { at: numberAt(one, 0, "change", "at"), says: message, level } }),
    };
  });
}

/** The clusters of a policy's source, each with the uid that is accepted for its name. */
export function configuredClusters(source: Json, identities: ClusterIdentities): readonly KnownCluster[] {
  return listAt(source, "clusters").map((one) => {
    const name = textAt(one, "name");
    return { name, environment: textAt(one, "environment"), uid: identities.get(name)?.uid ?? "" };
  });
}
