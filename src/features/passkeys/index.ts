// The feature for the enrolment of passkeys. Its verb makes the plan, and the kernel stores the key.

import type { Feature } from "../../dispatch/feature.ts";
import { enrolAction } from "./verb.ts";

export const passkeysFeature: Feature = {
  name: "passkeys",
  internalVerbs: [enrolAction],
};
