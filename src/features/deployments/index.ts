// The feature for GitHub deployments: one that waits for a protection rule becomes a request that people approve.

import { listGates } from "../../core/ports/systems.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { githubRoute } from "./github-webhook.ts";
import { pollDeployments, syncDeployments, takeDelivery } from "./job.ts";

export const deploymentsFeature: Feature = {
  name: "deployments",
  jobs: { deployments: syncDeployments },
  onConfig: pollDeployments,
  serve: ({ handling: { deps } }) => ({
    routes: [githubRoute({ gates: () => listGates(deps.systems), take: (delivery) => takeDelivery(deps, delivery) })],
  }),
};
