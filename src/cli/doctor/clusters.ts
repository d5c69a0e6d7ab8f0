// Checks that each cluster is reachable, and reports its version and how the bot signs in there.
import type { InspectedCluster } from "../../integrations/kubernetes/inspect.ts";
import { type Check, fail, ok } from "./finding.ts";

export const checkClusters: Check = async ({ clusters }) =>
  clusters.map((cluster) => {
    const { name, trouble, version, signIn } = cluster;
    const what = `cluster ${name}`;
    if (trouble !== null) return fail(what, trouble, fixFor(trouble, cluster));
    const as = signIn?.user ? `, as ${signIn.user}` : "";
    return ok(what, `Reachable, version ${version}.${signIn ? ` The bot signs in by ${signIn.by}${as}.` : ""}`);
  });

const page = "docs/operate/cluster-credentials.md";

function fixFor(trouble: string, { signIn, isKubeconfigRefused }: InspectedCluster): string {
  if (isKubeconfigRefused === true) return `Correct the kubeconfig or the cluster's keys in the configuration: ${page}`;
  if (signIn !== undefined && trouble.includes("(401 "))
    return `The cluster does not accept the credential of ${signIn.by}. Give that identity access, on EKS by an access entry: ${page}`;
  if (signIn !== undefined && trouble.includes("can't sign in")) return `Set up ${signIn.by}: ${page}`;
  return "Check the kubeconfig's context, address, certificate and token: kubectl --kubeconfig FILE --context NAME version";
}
