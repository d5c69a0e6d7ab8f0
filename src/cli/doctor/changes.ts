// Checks whether the running bot refuses changes, and names the runbook for each cause.
import { type Check, fail, ok, warn } from "./finding.ts";

const what = "changes";

export const checkChanges: Check = async ({ bot }) => {
  if (bot === null) return [];
  // A running bot of the previous version does not report this.
  const { changesStopped = [] } = bot.status as Partial<typeof bot.status>;
  if (changesStopped.length === 0) return [ok(what, "The running bot accepts changes.")];
  return changesStopped.map(({ cause, since, says, runbook }) => {
    const finding = cause === "halt" ? warn : fail;
    return finding(`${what}, ${cause}`, `Refused since ${since}: ${says}`, `Runbook: ${runbook}`);
  });
};
