// Builds stored incidents for tests that need no bot.
import { incidents } from "../../src/config/sections/incidents.ts";
import { readSetting } from "../../src/core/config/settings.ts";
import { asHumanId } from "../../src/core/ids.ts";
import type { Store } from "../../src/core/ports/store.ts";
import type { Incident, TimelineEntry } from "../../src/core/records/incident.ts";
import type { Report } from "../../src/core/records/incident-report.ts";
import { openIncident } from "../../src/features/incidents/model/open.ts";

/** 2027-01-15 08:00 UTC */
export const declaredAt = 1_800_000_000_000;
export const owner = { human: asHumanId("U1"), userId: "U1", name: "Ana" };
export const followUp = { number: 1, text: "Add a probe", owner, dueAt: declaredAt, doneAt: null, ticket: null };
export const config = { ...readSetting(incidents, {}), timeZone: "UTC" };

/** Resolved after ten minutes, and archived. */
export function sampleIncident(id: string, over: Partial<Incident> = {}): Incident {
  const service = { cluster: "production", namespace: "shop", name: "checkout" };
  const { incident } = openIncident(
    id,
    { title: "it fails", service, announcedIn: null },
    { by: owner, now: declaredAt, config },
  );
  const room = { ...incident.room, channelId: `C-${id}`, isArchived: true };
  return { ...incident, room, state: "resolved", endedAt: declaredAt + 600_000, ...over };
}

export function sampleEntry(seq: number, over: Partial<TimelineEntry> = {}): TimelineEntry {
  return { incident: "inc-1", key: `#${seq}`, seq, at: declaredAt, kind: "note", text: "seen", by: owner, ...over };
}

export function sampleReport(incident: string, version: number): Report {
  return { incident, version, at: declaredAt, source: "file", by: owner, markdown: `# ü \u0000 ${version}`, plots: [] };
}

export function storeWhole(store: Store, incident: Incident): Promise<void> {
  const { id } = incident;
  return store.transact(async (tx) => {
    await tx.incidents.put(incident);
    await tx.incidents.putEntry(sampleEntry(1, { incident: id }));
    await tx.incidents.putAlerts([{ key: id, incident: id, isFiring: false, name: "Slow", heardAt: 1, listedBy: "" }]);
    await tx.incidents.addReport(sampleReport(id, 1));
  });
}

/** How many of the five things that `storeWhole` stores are there. */
export async function partsOf({ incidents: reads }: Store, id: string): Promise<number> {
  const found = await Promise.all([
    reads.get(id),
    reads.inChannel(`C-${id}`),
    reads.timeline([id], { limit: 1 }),
    reads.alerts([id]),
    reads.report(id, 1),
  ]);
  return found.flat().filter((one) => one !== null).length;
}
