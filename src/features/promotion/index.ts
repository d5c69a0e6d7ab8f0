// The feature for promotion: it gives verbs the order of environments, and the policy the health of images.
import { mayEverUse } from "../../approvals/policy/may-ever.ts";
import { promotionVerb } from "../../core/verbs/verb-names.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { makeCommitLines } from "./commits.ts";
import { withHealth } from "./health.ts";

export const promotionFeature: Feature = {
  name: "promotion",
  ports:
    ({ deps }) =>
    (person) => ({
      promotions: {
        order: deps.inForce().promotion,
        mayPromote: () => mayEverUse(deps.policy(), promotionVerb, "change", person),
        commitLines: makeCommitLines(deps, person),
      },
    }),
  facts: withHealth,
};
