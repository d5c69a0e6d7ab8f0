// The feature for routine checks and scheduled reports: it remembers findings, so that only new ones are announced.

import { isRefusal } from "../../core/refusal.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { checksPort, readOwnNames } from "./port.ts";
import { tryStoreFindings } from "./remember.ts";
import { runReport } from "./reports/run.ts";
import { scheduleReports } from "./reports/schedule.ts";

export const checksFeature: Feature = {
  name: "checks",
  ports:
    ({ deps }) =>
    (person) => ({ checks: { ...checksPort(deps, person), ownNames: (cluster) => readOwnNames(deps, cluster) } }),
  jobs: { report: runReport },
  onConfig: scheduleReports,
  async afterRead(deps, { person }, answer) {
    // An account's findings are remembered where its answer is posted.
    if (isRefusal(answer) || answer.remember === undefined || person.runsAs !== undefined) return answer;
    return tryStoreFindings(deps, answer);
  },
};
