// Renders an incident's pinned summary, announcement, catch-up message and draft update.

import type { Button, Message, Part, Text } from "../../../core/messages/message.ts";
import { bold, message, time } from "../../../core/messages/message.ts";
import { buttonRow, notice } from "../../../core/messages/notice.ts";
import type { Incident, IncidentsConfig, TimelineEntry } from "../../../core/records/incident.ts";
import { isOngoing, serviceText } from "../../../core/records/incident.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { firstOf } from "./alerts.ts";
import { drillParts } from "./drill-messages.ts";
import { updateDue } from "./due.ts";
import {
  commandButton,
  entryText,
  headline,
  incidentChannelSpan,
  incidentIcon,
  joinButton,
  leadButton,
  leadName,
  lengthText,
  updateButton,
  zonedText,
} from "./message-parts.ts";

const line = (label: string, text: Text | string | null): readonly Part[] =>
  text === null
    ? []
    : [{ kind: "text", text: [bold(`${label}:`), " ", ...(typeof text === "string" ? [text] : text)] }];

/** It shows no relative time such as "6 min ago", which would be wrong a minute later. */
export function summaryMessage(incident: Incident, config: IncidentsConfig): Message {
  const { id, roles, startedAt, endedAt, alerts, toldAlerts = [] } = incident;
  const others = (["communications", "scribe"] as const).flatMap((role) =>
    roles[role] === undefined ? [] : [` · ${role}: ${roles[role].name}`],
  );
  return message(`${id}: ${headline(incident)}`, [
    {
      kind: "text",
      icon: incidentIcon(incident),
      text: [
        bold(headline(incident)),
        " since ",
        time(startedAt),
        endedAt === null ? "" : `, for ${lengthText(endedAt - startedAt)}`,
      ],
    },
    ...drillParts(incident),
    ...line("Lead", [roles.lead?.name ?? (isOngoing(incident) ? "nobody yet. Who leads?" : "nobody"), ...others]),
    ...findings(incident),
    ...line(
      "Alerts",
      alerts.all === 0
        ? null
        : incident.truncatedGroups?.length
          ? `${alerts.firing} of the ${alerts.all} delivered firing; Alertmanager left more out`
          : `${alerts.firing} of ${alerts.all} firing`,
    ),
    ...(toldAlerts.length > 1 ? [{ kind: "small", text: [`So far: ${firstOf(toldAlerts)}`] } as const] : []),
    ...line("Next update", isOngoing(incident) ? ["due ", time(updateDue(incident, config))] : null),
    ...buttonRow(buttonsOf(incident)),
    { kind: "small", text: footer(incident) },
  ]);
}

/** The impact is measured once, at the diagnosis. */
const hasRecovered = ({ state, alerts, truncatedGroups = [] }: Incident): boolean =>
  state !== "open" || (alerts.all > 0 && alerts.firing === 0 && truncatedGroups.length === 0);

function findings(incident: Incident): readonly Part[] {
  const { impact, cause, latest } = incident;
  const review: Text = latest?.reviewAt ? [" ", { kind: "link", url: latest.reviewAt, text: "Review" }] : [];
  return [
    ...line(hasRecovered(incident) ? "Earlier impact" : "Impact", impact),
    ...line("Likely cause", cause),
    ...line("Now", latest === null ? null : [latest.says, ...review]),
  ];
}

function buttonsOf(incident: Incident): readonly Button[] {
  const { id, state, roles } = incident;
  const timeline = commandButton("Timeline", `incident timeline ${id}`);
  if (state === "resolved") return [commandButton("Report", `incident report ${id}`), timeline];
  if (!isOngoing(incident)) return [timeline];
  const severity = commandButton("Change severity", `incident severity ${id}`);
  if (roles.lead === undefined) return [leadButton(incident), severity, updateButton(incident)];
  const next =
    state === "open"
      ? commandButton("Mark as mitigated", `incident mitigate ${id}`)
      : commandButton("Resolve", `incident resolve ${id}`);
  return [updateButton(incident), severity, next, timeline];
}

function footer({
  id,
  service,
  severityBy: by,
  isPrivate,
  linked,
  merged,
  mergedInto,
  formerChannels,
}: Incident): Text {
  const facts = [
    `${id}${isPrivate ? ", private" : ""}`,
    service === null ? "" : serviceText(service).replace(/[:/]$/, ""),
    by.kind === "proposed"
      ? "The severity is a proposal"
      : `${by.kind === "person" ? by.person.name : `Alert ${by.name}`} set the severity`,
    linked.length === 0 ? "" : `Linked: ${linked.join(", ")}`,
    merged.length === 0 ? "" : `Includes ${merged.join(", ")}`,
    mergedInto === null ? "" : `Merged into ${mergedInto}`,
  ];
  return [
    facts.filter((fact) => fact !== "").join(" · "),
    ...formerChannels.flatMap((channelId): Text => [" · Earlier in ", { kind: "channel", channelId }]),
  ];
}

/** The public announcement, which anybody may read. */
export function announcement(incident: Incident): Message {
  if (incident.isPrivate) return notice("lock", [`${incident.id} is private.`]);
  const text = [bold(headline(incident)), " · ", incidentChannelSpan(incident), ` · Lead: ${leadName(incident)}`];
  const said = notice(
    incidentIcon(incident),
    text,
    isOngoing(incident) && incident.room.fallback === null ? [joinButton(incident)] : [],
  );
  return { ...said, summary: `Incident ${incident.id}: ${headline(incident)}` };
}

/** What on-call gets. `text` says who is called, and why. */
export function callMessage(incident: Incident, text: string): Message {
  const call = notice(
    incidentIcon(incident),
    [bold(headline(incident)), " · ", incidentChannelSpan(incident), ` · ${text}`],
    incident.roles.lead === undefined ? [leadButton(incident)] : [],
  );
  return { ...call, summary: `${headline(incident)} (${incident.id}). ${text}` };
}

/** The findings, last update and open checklist items, for a person who takes over or joins late. */
export function openWork(incident: Incident): readonly Part[] {
  const open = (incident.checklist?.items ?? [])
    .filter(({ tickedBy }) => tickedBy === undefined)
    .map(({ title }) => title);
  return [
    ...findings(incident),
    ...line("Last update", incident.update?.text ?? null),
    ...line("Still to check", open.length === 0 ? null : open.join(" · ")),
  ];
}

export function catchUp(incident: Incident, recent: readonly TimelineEntry[], now: number): Message {
  const first = `You come in after ${lengthText(now - incident.openedAt)}: ${headline(incident)}`;
  return message(first, [
    { kind: "text", icon: "info", text: [bold(first)] },
    ...line("Lead", incident.roles.lead?.name ?? "nobody yet"),
    ...openWork(incident),
    ...recent.map((entry): Part => ({ kind: "small", text: [time(entry.at), ` ${oneLine(entryText(entry), 300)}`] })),
    ...buttonRow([commandButton("Timeline", `incident timeline ${incident.id}`)]),
  ]);
}

/** Stakeholders get no guess about the cause unless a person adds it. */
export function updateDraft(incident: Incident, { timeZone }: IncidentsConfig): string {
  const { state, latest, startedAt, endedAt } = incident;
  const impact = hasRecovered(incident) ? null : incident.impact;
  if (endedAt !== null)
    return `This is resolved. It lasted ${lengthText(endedAt - startedAt)}, from ${zonedText(startedAt, timeZone)}.`;
  const doing = latest === null ? "" : ` ${latest.says}`;
  if (state === "mitigated") return `This is mitigated, and we are watching it.${doing}`;
  return `We are working on it. It began at ${zonedText(startedAt, timeZone)}.${impact === null ? "" : ` Impact: ${impact}.`}${doing}`;
}
