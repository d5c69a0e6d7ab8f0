// Keeps the draft of an incident report up to date until people edit it.

import type { Person } from "../../../core/person.ts";
import type { Incident } from "../../../core/records/incident.ts";
import type { Plot } from "../../../core/records/incident-report.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { CommandDeps } from "../../../dispatch/handling.ts";
import { draftReport } from "../model/report/draft.ts";
import type { ShownReport } from "../model/reports-port.ts";
import { changeIncident } from "../record/store-step.ts";
import { trySaveCanvas } from "./canvas.ts";
import { reportFacts, wholePlot } from "./gather.ts";
import { addVersion, checkVersionLimit, newestReport, newestVersion, storedText } from "./versions.ts";

async function stored({ store }: Deps, before: Incident) {
  const incident = (await store.incidents.get(before.id)) ?? before;
  return { incident, report: await newestReport(store, incident) };
}

/** `actor` asks for a new draft even though people have edited the report. */
export async function currentReport(
  handling: CommandDeps,
  before: Incident,
  actor: Person | null = null,
): Promise<ShownReport> {
  const warning = await trySaveCanvas(handling.deps, before);
  while (!(await redraft(handling, before, actor)));
  const { incident, report } = await stored(handling.deps, before);
  if (report === null) throw new Error(`${incident.id} has no report`);
  return { incident, report, warning };
}

/** False: another version was stored meanwhile. */
async function redraft(handling: CommandDeps, before: Incident, actor: Person | null): Promise<boolean> {
  const { deps } = handling;
  const { incident, report } = await stored(deps, before);
  // After archiving, retention may take its requests: a new draft would know less.
  const isSettled = report !== null && (report.source !== "draft" || incident.room.isArchived);
  if ((isSettled && actor === null) || checkVersionLimit(incident) !== null) return true;
  const facts = await reportFacts(deps, incident);
  const draftWith = (whole: readonly Plot[]) => {
    const plots = [...whole, ...facts.plots];
    return { plots, markdown: storedText(draftReport({ ...facts, plots })) };
  };
  const earlier = report?.plots.filter(({ source }) => "metric" in source) ?? [];
  if (actor === null && draftWith(earlier).markdown === report?.markdown) return true;
  // Read days later, the same plot would have fewer points.
  const isWhole = earlier.some(({ picture }) => incident.endedAt !== null && picture.untilMs >= incident.endedAt);
  const fresh = isWhole ? [] : await wholePlot(handling, incident);
  const draft = draftWith(fresh.length > 0 ? fresh : earlier);
  let isNext = true;
  await changeIncident(deps, { id: incident.id, actor }, async (now, tx) => {
    isNext = newestVersion(now) === newestVersion(incident);
    return isNext
      ? { incident: await addVersion(deps, tx, { ...draft, incident: now, actor, source: "draft" }) }
      : null;
  });
  return isNext;
}
