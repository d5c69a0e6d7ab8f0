// Check that finds who can change a cluster, run commands there or read its Secrets without the bot.

import type { Check } from "../../../core/verbs/check.ts";

export const bypass: Check = {
  name: "bypass",
  // A company that keeps its rights on purpose would find every one of them in each digest of a set.
  set: null,
  run: async (context) => (await import("../bypass/run.ts")).runBypassCheck(context),
};
