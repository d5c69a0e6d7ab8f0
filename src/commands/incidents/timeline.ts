// `incident timeline`: shows an incident's newest entries, and attaches the full timeline as a file.

import type { Part } from "../../core/messages/message.ts";
import { bold, code, message, type Piece, time } from "../../core/messages/message.ts";
import type { TimelineEntry } from "../../core/records/incident.ts";
import { isRefusal } from "../../core/refusal.ts";
import { typedLine } from "../../core/text/one-line.ts";
import { momentText } from "../../core/time/zone.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { entryText, headline, zonedText } from "../../features/incidents/model/message-parts.ts";
import { incidentParam } from "./params.ts";

const maxShown = 20;
const maxEntries = 10_000;

export const showTimeline = defineRead({
  name: "incident timeline",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Show what happened in an incident",
  examples: ["incident timeline", "incident timeline inc-12"],
  params: { incident: incidentParam },
  needs: ["incidents"],
  observe: async ({ incidents }, args, commandContext) => {
    const incident = await incidents.find(args.incident, commandContext);
    return isRefusal(incident) ? incident : { incident, entries: await incidents.timeline(incident, maxEntries) };
  },
  answer: ({ incident, entries }, _, { person: { zone }, isFiltered }) => {
    const title = `Timeline of ${incident.id}: ${headline(incident)}`;
    const formatEntry = (entry: TimelineEntry) =>
      `${entry.incident === incident.id ? "" : `(${entry.incident}) `}${entryText(entry)}`;
    if (isFiltered) {
      const rows = entries.map((entry): Piece[] => [
        { kind: "text", text: [time(entry.at), ` · ${formatEntry(entry)}`] },
      ]);
      return { ...message(title, [{ kind: "list", rows, toSee: "" }]), isCut: entries.length >= maxEntries };
    }
    const days = Map.groupBy(entries.slice(-maxShown), ({ at }) => momentText(at, zone).slice(0, 10));
    const parts = [...days].flatMap(([day, dayEntries]): Part[] => [
      { kind: "small", text: [`${day}, ${zone}`] },
      ...dayEntries.map(
        (entry): Part => ({
          kind: "text",
          text: [code(momentText(entry.at, zone).slice(11)), ` ${typedLine(formatEntry(entry), 300)}`],
        }),
      ),
    ]);
    const heading: Part = { kind: "text", text: [bold(title)] };
    if (entries.length <= maxShown && entries.every((entry) => formatEntry(entry).length <= 300))
      return message(title, [heading, ...parts]);
    const fileNote =
      entries.length < maxEntries
        ? `The file has all ${entries.length} entries.`
        : `The file has the newest ${maxEntries} entries. The audit log has all.`;
    const text = entries
      .map((entry) => `${zonedText(entry.at, zone)}  ${formatEntry(entry)}  (record ${entry.seq})\n`)
      .join("");
    return message(
      title,
      [heading, ...parts, { kind: "small", text: [fileNote] }],
      [{ name: `${incident.id}-timeline.txt`, title, text }],
    );
  },
});
