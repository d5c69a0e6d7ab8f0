// Starts the whole demo for a test that types many lines in a row.
import { sharedWholeDemo } from "../support/whole-demo.ts";

export const demoWithoutLimits = (): ReturnType<typeof sharedWholeDemo> =>
  sharedWholeDemo((config) => ({ ...config, limits: { ...(config.limits as object), commandsPerMinute: 1_000 } }));
