// Checks that each cluster is reachable, and reports its version.
import { type Check, fail, ok } from "./finding.ts";

export const checkClusters: Check = async ({ clusters }) =>
  clusters.map(({ name, trouble, version }) => {
    const what = `cluster ${name}`;
    if (trouble === null) return ok(what, `Reachable, version ${version}.`);
    return fail(
      what,
      trouble,
      "Check the kubeconfig's context, address, certificate and token: kubectl --kubeconfig FILE --context NAME version",
    );
  });
