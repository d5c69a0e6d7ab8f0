// The advice for a kubectl line that the bot can't run. The access feature replaces it with a filled-in grant.

import { advicePart, type HintPart } from "../../core/hint.ts";

export const ownKubectlAdvice: HintPart = advicePart(
  "own-kubectl",
  "To use kubectl yourself, request temporary access with `/ops grant`.",
);
