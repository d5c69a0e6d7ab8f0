// The feature for access reviews: reviewers keep or revoke each right in a scope, before a deadline.
import type { Feature } from "../../dispatch/feature.ts";
import { advanceAccessReview } from "./job.ts";
import { accessReviewsPort } from "./port.ts";
import { accessReviewRecords, beginAccessReview, endAccessReview, storedAccessReview } from "./stored.ts";

export const accessReviewsFeature: Feature = {
  name: "access-reviews",
  ports({ deps }) {
    const accessReviews = accessReviewsPort(deps);
    return () => ({ accessReviews });
  },
  jobs: { campaign: advanceAccessReview },
  async onRestore(deps, tx) {
    // After a restore, the review's deadline would revoke access that reviewers have kept since the backup.
    const review = await storedAccessReview(tx);
    if (review !== null && review.state !== "over") await endAccessReview(deps, tx, review, null);
  },
  clusterRecords: accessReviewRecords,
  async onSetting(deps, tx, request, { setting, after }) {
    if (setting === "access-review") await beginAccessReview(deps, tx, request, after);
  },
};
