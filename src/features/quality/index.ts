// The feature for data quality: it reads the results of validations, and gives the policy the gates of datasets.
import type { Feature } from "../../dispatch/feature.ts";
import { withGates } from "./gate.ts";
import { datasetsPort } from "./port.ts";
import { watchValidationResult } from "./watch-result.ts";

export const qualityFeature: Feature = {
  name: "quality",
  ports:
    ({ deps }) =>
    (person) => ({ datasets: datasetsPort(deps, person) }),
  facts: withGates,
  goals: { validation: (execution, goal, { signal }) => watchValidationResult(execution, { ...goal, signal }) },
};
