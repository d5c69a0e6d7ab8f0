// The stored identity of each cluster: which cluster its name means, and which other one has answered under that name.
import { type Json, type JsonObject, mapAt, textAt } from "../json/json.ts";

export interface ClusterIdentity {
  /** The accepted uid of its namespace kube-system. "" until the cluster has answered. */
  readonly uid: string;
  /** The API server's address when the name was accepted. It counts only until the cluster has answered. */
  readonly address: string;
  /** The uid of another cluster that has answered under this name, or "". */
  readonly other: string;
}

export type ClusterIdentities = ReadonlyMap<string, ClusterIdentity>;

export interface ReplacedCluster {
  readonly cluster: string;
  /** "": the cluster had not answered yet. */
  readonly accepted: string;
  readonly answered: string;
  /** The name under which the answering cluster is accepted, or null. */
  readonly knownAs: string | null;
}

/** Reads the setting `cluster-identities`. */
export function parseIdentities(stored: Json): ClusterIdentities {
  return new Map(
    Object.entries(mapAt(stored)).map(([name, entry]) => [
      name,
      { uid: textAt(entry, "uid"), address: textAt(entry, "address"), other: textAt(entry, "other") },
    ]),
  );
}

export function withIdentity(all: ClusterIdentities, name: string, change: Partial<ClusterIdentity>): JsonObject {
  const changed = { uid: "", address: "", other: "", ...all.get(name), ...change };
  return { ...Object.fromEntries([...all].map(([key, entry]) => [key, { ...entry }])), [name]: changed };
}
