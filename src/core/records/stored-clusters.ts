// Reads the known clusters from their stored setting, and from a policy's source.

import { at, type Json, listAt, numberAt, textAt } from "../json/json.ts";
import type { ClusterIdentities } from "./cluster-identity.ts";
import type { KnownCluster } from "./known-clusters.ts";

/** Reads the setting `known-clusters`. It is empty until this version has started once and stored it. */
export function parseKnownClusters(stored: Json): readonly KnownCluster[] {
  return listAt(stored).map((entry) => {
    const message = textAt(entry, "change", "says");
    const level = textAt(entry, "change", "level") === "ok" ? "ok" : "warn";
    return {
      name: textAt(entry, "name"),
      environment: textAt(entry, "environment"),
      uid: textAt(entry, "uid"),
      ...(at(entry, "isRemoved") === true && { isRemoved: true }),
      ...(message !== "" && { change: { at: numberAt(entry, 0, "change", "at"), says: message, level } }),
    };
  });
}

/** The clusters of a policy's source, each with the uid that is accepted for its name. */
export function configuredClusters(source: Json, identities: ClusterIdentities): readonly KnownCluster[] {
  return listAt(source, "clusters").map((entry) => {
    const name = textAt(entry, "name");
    return { name, environment: textAt(entry, "environment"), uid: identities.get(name)?.uid ?? "" };
  });
}
