// Checks that the kubeconfig that comes with a grant has a cluster address that people's machines can reach.
import { type Check, fail, ok } from "./finding.ts";

/** In a pod, the API server has an address like 10.96.0.1, which a laptop can't reach. */
export const checkPublicServers: Check = async ({ config }) => {
  const hasTokenRoles = config.access.roles.some(({ credentials }) => credentials.includes("token"));
  return config.clusters
    .filter(({ access }) => hasTokenRoles && access.kind === "in-cluster")
    .map(({ name, publicServer }) => {
      const topic = `address of ${name} for people`;
      if (publicServer !== undefined) return ok(topic, `Kubeconfigs for grants use ${publicServer.url}.`);
      return fail(
        topic,
        "Kubeconfigs for grants would use an address that only pods in the cluster can reach.",
        `Set clusters[].publicServer.url for ${name} in the configuration.`,
      );
    });
};
