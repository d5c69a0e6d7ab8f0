// Lists the verbs for access reviews.

import { keepAccess, revokeAccess } from "./answer.ts";
import { listAccessReview } from "./list.ts";
import { startAccessReview } from "./start.ts";
import { stopAccessReview } from "./stop.ts";

export const accessReviewVerbs = {
  title: "Access reviews",
  verbs: [listAccessReview, startAccessReview, keepAccess, revokeAccess, stopAccessReview],
} as const;
