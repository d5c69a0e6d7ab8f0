// Describes a different cluster that answers under an accepted name, so that all messages use the same wording.
import { acceptCommand } from "../files/accept-command.ts";
import type { ClusterIdentities, ReplacedCluster } from "../records/cluster-identity.ts";

/** `names` are the configured clusters. The identity of a removed name stays, in case the name comes back. */
export function namesOfUid(all: ClusterIdentities, uid: string, names: readonly string[]): readonly string[] {
  return names.filter((name) => all.get(name)?.uid === uid);
}

export function findReplacedCluster(
  all: ClusterIdentities,
  { cluster, uid }: { readonly cluster: string; readonly uid: string },
  names: readonly string[],
): ReplacedCluster {
  const knownAs = namesOfUid(all, uid, names)[0] ?? null;
  return { cluster, accepted: all.get(cluster)?.uid ?? "", answered: uid, knownAs };
}

export function formatReplaced({ cluster, accepted, answered, knownAs }: ReplacedCluster): string {
  const mismatch =
    accepted === ""
      ? `The cluster that answers as ${cluster} has not been accepted: its kube-system has the uid ${answered}.`
      : `Another cluster answers as ${cluster}: its kube-system has the uid ${answered}, and the accepted one has ${accepted}.`;
  return knownAs === null ? mismatch : `${mismatch} It is the cluster ${knownAs}.`;
}

/** The command to use when nobody can approve. */
export const acceptClusterCommand = ({ cluster, answered }: ReplacedCluster): string =>
  acceptCommand(`cluster ${cluster} ${answered}`);
