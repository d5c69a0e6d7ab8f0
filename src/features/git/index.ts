// Makes a change by a commit where an app takes the object from a configured repository.

import type { Feature } from "../../dispatch/feature.ts";

export const gitFeature: Feature = { name: "git" };
