// Checks that the kubeconfig that comes with a grant has a cluster address that people's machines can reach.
import { type Check, fail, ok } from "./finding.ts";

/** In a pod the API server is 10.96.0.1 or the like, which leads nowhere from a laptop. */
export const checkPublicServers: Check = async ({ config }) => {
  const isByToken = config.access.roles.some(({ credentials }) => credentials.includes("token"));
  return config.clusters
    .filter(({ access }) => isByToken && access.kind === "in-cluster")
    .map(({ name, publicServer }) => {
      const what = `address of ${name} for people`;
      if (publicServer !== undefined) return ok(what, `Kubeconfigs for grants use ${publicServer.url}.`);
      return fail(
        what,
        "Kubeconfigs for grants would use an address that only pods in the cluster can reach.",
        `Set clusters[].publicServer.url for ${name} in the configuration.`,
      );
    });
};
