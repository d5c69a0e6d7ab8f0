// Checks that each cluster is the one that was accepted under its name.
import { acceptClusterCommand, findReplacedCluster, formatReplaced } from "../../core/policy/replaced-cluster.ts";
import { parseIdentities } from "../../core/records/cluster-identity.ts";
import { readStoredSetting } from "./accepted.ts";
import { type Check, fail, ok } from "./finding.ts";

export const checkClusterIdentities: Check = async (context) => {
  const { config, clusters } = context;
  const identities = parseIdentities(await readStoredSetting(context, "cluster-identities"));
  const names = config.clusters.map(({ name }) => name);
  return clusters.flatMap(({ name: cluster, uid, trouble }) => {
    const topic = `identity of cluster ${cluster}`;
    const stored = identities.get(cluster);
    if (stored === undefined || trouble !== null) return [];
    if (uid === undefined) {
      const message =
        "The bot can't read the namespace kube-system, so it can't identify the cluster and changes nothing there.";
      return [fail(topic, message, "Give it the rights that this prints: countersign rbac")];
    }
    // The bot may run with a different kubeconfig from this command, or may have started before the kubeconfig changed.
    const otherUid = stored.uid !== "" && uid !== stored.uid ? uid : stored.other;
    if (otherUid === "") return stored.uid === "" ? [] : [ok(topic, `It is the accepted one, with the uid ${uid}.`)];
    const replaced = findReplacedCluster(identities, { cluster, uid: otherUid }, names);
    const fix = `Correct the kubeconfig and restart the bot. If the change is meant, type in Slack: \`/ops policy apply because …\`. If nobody can approve it, run \`${acceptClusterCommand(replaced)}\`.`;
    return [fail(topic, `${formatReplaced(replaced)} The bot changes nothing there until that is approved.`, fix)];
  });
};
