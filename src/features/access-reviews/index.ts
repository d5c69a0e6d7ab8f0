// The feature for access reviews: reviewers keep or revoke each right in a scope, before a deadline.
import type { Feature } from "../../dispatch/feature.ts";
import { advanceCampaign } from "./job.ts";
import { campaignsPort } from "./port.ts";
import { beginCampaign } from "./stored.ts";

export const accessReviewsFeature: Feature = {
  name: "access-reviews",
  ports({ deps }) {
    const campaigns = campaignsPort(deps);
    return () => ({ campaigns });
  },
  jobs: { campaign: advanceCampaign },
  async onSetting(deps, tx, request, { setting, after }) {
    if (setting === "access-review") await beginCampaign(deps, tx, request, after);
  },
};
