// The feature that brings a changed ConfigMap to its users: it restarts them, and verifies their rollouts.

import type { Feature } from "../../dispatch/feature.ts";

export const configMapsFeature: Feature = {
  name: "config-maps",
  goals: { config: async (...goal) => (await import("./follow.ts")).followUsers(...goal) },
};
