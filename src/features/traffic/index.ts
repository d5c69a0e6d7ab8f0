// Verifies a `switch`: the Service sends its traffic to the new pods, and to no others.

import type { Feature } from "../../dispatch/feature.ts";
import { watchEndpoints } from "./watch-endpoints.ts";

export const trafficFeature: Feature = {
  name: "traffic",
  goals: {
    endpoints: ({ deps }, { cluster, goal }, { signal }) =>
      watchEndpoints(cluster, goal, { clock: deps.clock, signal }),
  },
};
