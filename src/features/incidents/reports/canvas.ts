// Syncs an incident report with the channel's canvas. A write replaces it, so people's edits are saved first.
import { hash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { TryLater } from "../../../core/ports/incident-channels.ts";
import type { Tx } from "../../../core/ports/store.ts";
import type { Incident } from "../../../core/records/incident.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { visible } from "../../../core/text/visible.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { changeIncident } from "../record/store-step.ts";
import { addVersion, newestReport, newestVersion, withReport } from "./versions.ts";

const incidentCanvas = ({ report, room }: Incident) =>
  report?.canvas?.channelId === room.channelId ? report.canvas : undefined;

/** Compares only letters, because Slack returns Markdown in its own spelling. */
const lettersOnly = (markdown: string): string => visible(markdown).replaceAll(/[^\p{L}\p{N}]/gu, "");

/** Finds a version that the bot itself wrote since it last read the canvas, even if it crashed right after writing. */
async function writtenVersion(tx: Tx, incident: Incident, text: string): Promise<number | null> {
  for (let version = newestVersion(incident); version > (incidentCanvas(incident)?.version ?? 0); version -= 1) {
    const report = await tx.incidents.report(incident.id, version);
    if (report !== null && lettersOnly(report.markdown) === lettersOnly(text)) return version;
  }
  return null;
}

/** Unless it refuses or throws `TryLater`, everything in the canvas is now in a stored version. */
async function saveCanvas(deps: Deps, incident: Incident): Promise<Incident | Refusal> {
  const { id, room } = incident;
  const { channelId } = room;
  if (channelId === null || room.isArchived) return incident;
  const text = (await deps.incidentChannels.readCanvas(channelId)) ?? "";
  if (isRefusal(text)) return text;
  const digest = hash("sha256", text);
  return changeIncident(deps, { id, actor: null }, async (current, tx) => {
    const stored = incidentCanvas(current);
    if (current.room.channelId !== channelId) throw new TryLater("the incident has moved", 0);
    if (stored?.digest === digest) return null;
    if (!isDeepStrictEqual(stored, incidentCanvas(incident))) throw new TryLater("the canvas was read meanwhile", 0);
    const markSynced = (next: Incident, version: number) => ({
      incident: withReport(next, { canvas: { channelId, version, digest } }),
    });
    if (text.trim() === "") return markSynced(current, 0);
    if (stored === undefined)
      return refuse(
        "already-so",
        "The channel's canvas holds other text, which stays as it is.",
        `Get the report as a file: \`/ops incident report ${id}\``,
      );
    const botVersion = await writtenVersion(tx, current, text);
    if (botVersion !== null) return markSynced(current, botVersion);
    const next = await addVersion(deps, tx, { incident: current, actor: null, source: "canvas", markdown: text });
    return markSynced(next, newestVersion(next));
  });
}

/** Writes the newest version to the canvas. If people have just edited the canvas, their version is the newest. */
export async function fillCanvas(deps: Deps, before: Incident): Promise<Refusal | null> {
  const incident = await saveCanvas(deps, before);
  if (isRefusal(incident)) return incident;
  const canvas = incidentCanvas(incident);
  const report = await newestReport(deps.store, incident);
  if (canvas === undefined || report === null || canvas.version === report.version || incident.room.isArchived)
    return null;
  const result =
    (await deps.incidentChannels.writeCanvas(canvas.channelId, report.markdown)) ?? (await saveCanvas(deps, incident));
  return isRefusal(result) ? result : null;
}

/** For callers that can go on without the canvas. Returns a warning, or "". */
export async function trySaveCanvas(deps: Deps, incident: Incident): Promise<string> {
  if (incidentCanvas(incident) === undefined) return "";
  const warning = "The bot could not read the canvas, so edits made there may be missing.";
  try {
    return isRefusal(await saveCanvas(deps, incident)) ? warning : "";
  } catch (error) {
    if (error instanceof TryLater) return warning;
    throw error;
  }
}
