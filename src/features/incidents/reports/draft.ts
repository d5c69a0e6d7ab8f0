// Keeps the draft of an incident report up to date until people edit it.

import type { Person } from "../../../core/person.ts";
import type { Incident } from "../../../core/records/incident.ts";
import type { Plot, Report } from "../../../core/records/incident-report.ts";
import { hourMs } from "../../../core/time/duration.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { CommandDeps } from "../../../dispatch/handling.ts";
import { incidentPicture } from "../model/plot.ts";
import { draftReport } from "../model/report/draft.ts";
import type { ReportFacts } from "../model/report/facts.ts";
import { fitToIncident, recoveredMark } from "../model/report/plots.ts";
import { summaryLines } from "../model/report/summary.ts";
import type { ShownReport } from "../model/reports-port.ts";
import { changeIncident } from "../record/store-step.ts";
import { trySaveCanvas } from "./canvas.ts";
import { readFullPlot, reportFacts } from "./gather.ts";
import { addVersion, checkVersionLimit, newestReport, newestVersion, storedText } from "./versions.ts";

async function readStored({ store }: Deps, before: Incident) {
  const incident = (await store.incidents.get(before.id)) ?? before;
  return { incident, report: await newestReport(store, incident) };
}

/** With an `actor`, a new draft is made even if people have edited the report. */
export async function currentReport(
  commandDeps: CommandDeps,
  before: Incident,
  actor: Person | null = null,
): Promise<ShownReport> {
  const warning = await trySaveCanvas(commandDeps.deps, before);
  while (!(await redraft(commandDeps, before, actor)));
  const { incident, report } = await readStored(commandDeps.deps, before);
  if (report === null) throw new Error(`${incident.id} has no report`);
  return { incident, report, warning };
}

/** Returns false if another version was stored meanwhile. */
async function redraft(commandDeps: CommandDeps, before: Incident, actor: Person | null): Promise<boolean> {
  const { deps } = commandDeps;
  const { incident, report } = await readStored(deps, before);
  // After archiving, retention may prune the incident's requests, so a new draft would have less information.
  const isFrozen = report !== null && (report.source !== "draft" || incident.room.isArchived);
  if ((isFrozen && actor === null) || checkVersionLimit(incident) !== null) return true;
  const facts = await reportFacts(deps, incident);
  const earlierPlot = report?.plots.find(({ source }) => "metric" in source) ?? null;
  if (actor === null && buildDraft(facts, earlierPlot).markdown === report?.markdown) return true;
  const keepsPlot = earlierPlot !== null && isPlotComplete(earlierPlot, incident, deps.clock.now());
  const draft = buildDraft(facts, (keepsPlot ? null : await readFullPlot(commandDeps, incident)) ?? earlierPlot);
  let isStillNewest = true;
  await changeIncident(deps, { id: incident.id, actor }, async (current, tx) => {
    isStillNewest = newestVersion(current) === newestVersion(incident);
    return isStillNewest
      ? { incident: await addVersion(deps, tx, { ...draft, incident: current, actor, source: "draft" }) }
      : null;
  });
  return isStillNewest;
}

/** Soon after the end, a plot without the recovery is read again. Read days later, it would have fewer points. */
function isPlotComplete({ picture }: Plot, { endedAt }: Incident, now: number): boolean {
  if (endedAt === null || picture.untilMs < endedAt) return false;
  return now > endedAt + 2 * hourMs || picture.moments.some(({ says }) => says === recoveredMark);
}

function buildDraft(
  facts: ReportFacts,
  fullPlot: Plot | null,
): Required<Pick<Report, "markdown" | "plots" | "summary">> {
  const plots = (fullPlot === null ? facts.plots : [fullPlot]).map(({ picture, source }) => {
    const read = { metric: "metric" in source ? source.metric : null, zone: facts.zone };
    return { source, picture: fitToIncident(incidentPicture(picture, facts.incident, read), facts) };
  });
  const all = { ...facts, plots };
  return { plots, markdown: storedText(draftReport(all)), summary: summaryLines(all) };
}
