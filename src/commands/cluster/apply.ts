// `apply`: plans a manifest of any kinds as one release, with a diff for each object. It also plans that release's undo.

import { defineChange } from "../../core/verbs/action.ts";
import { draftApply } from "./manifests/draft.ts";
import { applyParams } from "./manifests/params.ts";

export const apply = defineChange({
  name: "apply",
  intent: "apply",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: [{ listed: true, verbs: ["patch", "create"] }],
  summary: "Apply YAML manifests, with a diff first",
  examples: [
    "apply",
    "apply --cluster staging",
    "apply --cluster production --namespace shop because of the new limits",
  ],
  params: applyParams,
  needs: ["clusters", "manifests", "appliedReleases", "nameCheck"],
  observe: async (ports, args, context) => {
    const request = args.undo ?? args.continue;
    if (request === undefined) return (await import("./manifests/plan-manifest.ts")).planManifest(ports, args, context);
    return (await import("./releases/plan-past.ts")).planPast(ports, { ...args, request }, context);
  },
  decide: draftApply,
  complete: async (...given) => (await import("./manifests/restarts.ts")).addRestarts(...given),
});
