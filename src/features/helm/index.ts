// Runs Helm for approved changes, and makes a verb's edits by an upgrade of the release that owns the object.

import { isRefusal } from "../../core/refusal.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { claimedHelmRelease } from "../../kubernetes/gitops/claimed-owners.ts";
import { readLive } from "../../kubernetes/live/live.ts";
import { applyReleaseChange } from "./apply-release.ts";
import { withPatchOffer } from "./offer-patch.ts";
import { requestInstallation } from "./request-installation.ts";
import { routeUpgradeOrInstall } from "./upgrade-or-install.ts";

export const helmFeature: Feature = {
  name: "helm",
  route: routeUpgradeOrInstall,
  afterDenial: withPatchOffer,
  jobs: { "follow-up": (commandDeps, { request }) => requestInstallation(commandDeps, request) },
  async applyChange(execution, request, { change, ...step }) {
    if (change.kind !== "release") return null;
    return applyReleaseChange(execution, request, { ...step, change });
  },
  ports: (planner) => (_, verb) => ({
    async helmOwner(input) {
      const live = await readLive(input.clusters, input.edits.object);
      if (isRefusal(live)) return live;
      const release = claimedHelmRelease(live.object);
      if (release === null) return null;
      const action = planner.deps.verbs.get(verb.name);
      if (action === undefined) throw new Error(`${verb.name} returns edits, and is no verb`);
      // The planner is loaded only for an object that names a release.
      return (await import("./route.ts")).routeViaHelm(planner, { ...input, action, live, release });
    },
  }),
};
