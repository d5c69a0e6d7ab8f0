// Renders an incident's pinned summary, announcement, catch-up message and draft update.

import { voteButtons } from "../../../changes/render/review.ts";
import {
  type Button,
  bold,
  type Message,
  message,
  type Part,
  runButton,
  type Text,
  time,
} from "../../../core/messages/message.ts";
import { buttonRow, notice } from "../../../core/messages/notice.ts";
import type { Incident, IncidentsConfig, TimelineEntry } from "../../../core/records/incident.ts";
import { isOngoing, serviceText } from "../../../core/records/incident-status.ts";
import { typedLine } from "../../../core/text/one-line.ts";
import { formatFirstFive } from "./alerts.ts";
import { drillParts } from "./drill-messages.ts";
import { updateDue } from "./due.ts";
import { impactText, worstImpactText } from "./impact/text.ts";
import {
  entryText,
  formatRoundedDuration,
  headline,
  incidentChannelSpan,
  incidentIcon,
  joinButton,
  leadButton,
  leadName,
  looksRecovered,
  updateButton,
  zonedText,
} from "./message-parts.ts";

const line = (label: string, text: Text | string | null): readonly Part[] =>
  text === null
    ? []
    : [{ kind: "text", text: [bold(`${label}:`), " ", ...(typeof text === "string" ? [text] : text)] }];

/** It shows no relative time such as "6 min ago", which would be wrong a minute later. */
export function summaryMessage(incident: Incident, config: IncidentsConfig): Message {
  const { id, roles, startedAt, endedAt, alerts, latest, toldAlerts = [] } = incident;
  const others = (["communications", "scribe"] as const).flatMap((role) =>
    roles[role] === undefined ? [] : [` · ${role}: ${roles[role].name}`],
  );
  return message(`${id}: ${headline(incident)}`, [
    {
      kind: "text",
      icon: incidentIcon(incident),
      text: [
        bold(headline(incident)),
        endedAt === null ? " since " : " from ",
        time(startedAt),
        endedAt === null ? "" : `, for ${formatRoundedDuration(endedAt - startedAt)}`,
      ],
    },
    ...drillParts(incident),
    ...line("Lead", [roles.lead?.name ?? (isOngoing(incident) ? "nobody yet. Who leads?" : "nobody"), ...others]),
    ...findingParts(incident),
    ...buttonRow(latest?.version === undefined ? [] : voteButtons({ id: latest.request, version: latest.version })),
    ...line(
      "Alerts",
      alerts.all === 0
        ? null
        : incident.truncatedGroups?.length
          ? `${alerts.firing} of the ${alerts.all} delivered firing; Alertmanager left more out`
          : `${alerts.firing} of ${alerts.all} firing`,
    ),
    ...(toldAlerts.length > 1 ? [{ kind: "small", text: [`So far: ${formatFirstFive(toldAlerts)}`] } as const] : []),
    ...line("Next update", isOngoing(incident) ? ["due ", time(updateDue(incident, config))] : null),
    ...buttonRow(summaryButtons(incident)),
    { kind: "small", text: footer(incident) },
  ]);
}

/** Whether the symptoms that the diagnosis found are past. */
const hasRecovered = ({ state, alerts, truncatedGroups = [] }: Incident): boolean =>
  state !== "open" || (alerts.all > 0 && alerts.firing === 0 && truncatedGroups.length === 0);

const withoutFigures = (text: string): string => text.toLowerCase().replaceAll(/[\d.\s]/g, "");

/** “31% of requests fail” in the title makes “31.1 % of requests fail” below it redundant. */
function isInTitle(title: string, impact: string | null): boolean {
  if (impact === null || !withoutFigures(title).includes(withoutFigures(impact))) return false;
  const figures = (text: string) => (text.match(/\d+(?:\.\d+)?/g) ?? []).map(Number);
  return figures(impact).every((figure) => figures(title).some((other) => Math.abs(figure - other) <= figure / 10));
}

function impactLines(incident: Incident): readonly Part[] {
  const { title, impact, measured } = incident;
  const lineUnlessInTitle = (label: string, text: string | null) => line(label, isInTitle(title, text) ? null : text);
  if (measured === undefined) return lineUnlessInTitle(hasRecovered(incident) ? "Earlier impact" : "Impact", impact);
  // Nothing is measured after the end.
  if (!isOngoing(incident)) return lineUnlessInTitle("Earlier impact", worstImpactText(measured) ?? impact);
  return [
    ...lineUnlessInTitle("Impact", impactText(measured)),
    ...(measured.metric === null ? lineUnlessInTitle("Earlier impact", impact) : []),
  ];
}

function findingParts(incident: Incident): readonly Part[] {
  const { cause, latest } = incident;
  const review: Text = latest?.reviewAt ? [" ", { kind: "link", url: latest.reviewAt, text: "Its card" }] : [];
  return [
    ...impactLines(incident),
    ...line("Likely cause", cause),
    ...line(isOngoing(incident) ? "Now" : "Last request", latest === null ? null : [latest.says, ...review]),
  ];
}

function summaryButtons(incident: Incident): readonly Button[] {
  const { id, state, roles } = incident;
  const timeline = runButton("Timeline", `incident timeline ${id}`);
  if (state === "resolved") return [runButton("Report", `incident report ${id}`), timeline];
  if (!isOngoing(incident)) return [timeline];
  const severity = runButton("Change severity", `incident severity ${id}`);
  if (roles.lead === undefined) return [leadButton(incident), severity, updateButton(incident)];
  const next =
    state === "open"
      ? runButton("Mark as mitigated", `incident mitigate ${id}`)
      : runButton("Resolve", `incident resolve ${id}`);
  return [updateButton(incident), severity, next, timeline];
}

function footer({
  id,
  service,
  severityBy: source,
  isPrivate,
  linked,
  merged,
  mergedInto,
  formerChannels,
}: Incident): Text {
  const facts = [
    `${id}${isPrivate ? ", private" : ""}`,
    service === null ? "" : serviceText(service).replace(/[:/]$/, ""),
    source.kind === "proposed"
      ? "The severity is a proposal"
      : `${source.kind === "person" ? source.person.name : `Alert ${source.name}`} set the severity`,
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
  const update = notice(
    incidentIcon(incident),
    text,
    isOngoing(incident) && incident.room.fallback === null ? [joinButton(incident)] : [],
  );
  return { ...update, summary: `Incident ${incident.id}: ${headline(incident)}` };
}

/** The message to the people on call. `text` says who is called, and why. */
export function callMessage(incident: Incident, text: string): Message {
  const { room, roles, mergedInto } = incident;
  // Without a channel of its own, a public incident goes on where it was announced.
  const channelId = room.channelId ?? (room.fallback === incident.announcedIn ? room.fallback : null);
  const needsLead = isOngoing(incident) && roles.lead === undefined;
  const state = mergedInto === null ? `Lead: ${leadName(incident)}` : `Merged into ${mergedInto}`;
  const call = notice(
    incidentIcon(incident),
    [
      bold(headline(incident)),
      " · ",
      channelId === null ? incident.id : { kind: "channel", channelId },
      ` · ${needsLead ? text : state}`,
    ],
    needsLead ? [leadButton(incident)] : [],
  );
  return { ...call, summary: `${headline(incident)} (${incident.id}). ${text}` };
}

/** The findings, last update and open checklist items, for a person who takes over or joins late. */
export function handOverParts(incident: Incident): readonly Part[] {
  const open = (incident.checklist?.items ?? [])
    .filter(({ tickedBy }) => tickedBy === undefined)
    .map(({ title }) => title);
  return [
    ...findingParts(incident),
    ...line("Last update", incident.update?.text ?? null),
    ...line("Still to check", open.length === 0 ? null : open.join(" · ")),
  ];
}

export function catchUpMessage(incident: Incident, recent: readonly TimelineEntry[], now: number): Message {
  const first = `You come in after ${formatRoundedDuration(now - incident.startedAt)}: ${headline(incident)}`;
  return message(first, [
    { kind: "text", icon: "info", text: [bold(first)] },
    ...line("Lead", incident.roles.lead?.name ?? "nobody yet"),
    ...handOverParts(incident),
    ...recent.map((entry): Part => ({ kind: "small", text: [time(entry.at), ` ${typedLine(entryText(entry), 300)}`] })),
    ...buttonRow([runButton("Timeline", `incident timeline ${incident.id}`)]),
  ]);
}

/** Stakeholders get no guess about the cause unless a person adds it. */
export function updateDraft(incident: Incident, { timeZone }: IncidentsConfig): string {
  const { state, latest, startedAt, endedAt, measured } = incident;
  const began = zonedText(startedAt, timeZone);
  if (endedAt !== null) {
    const past = measured === undefined ? null : worstImpactText(measured);
    return `This is resolved. It lasted ${formatRoundedDuration(endedAt - startedAt)}, from ${began}.${past === null ? "" : ` ${past}.`}`;
  }
  const impact = measured === undefined ? (hasRecovered(incident) ? null : incident.impact) : impactText(measured);
  const figures = impact === null ? "" : ` ${looksRecovered(incident) ? "" : "Impact: "}${impact}.`;
  const latestText = latest === null ? "" : ` ${latest.says}`;
  if (state === "mitigated") return `This is mitigated, and we are watching it.${figures}${latestText}`;
  const first = looksRecovered(incident) ? "It looks recovered, and we are watching it." : "We are working on it.";
  return `${first} It began at ${began}.${figures}${latestText}`;
}

/** Tells the recipients of the last update that the incident has ended or was reopened, because that update is now wrong. */
export function stateUpdate(incident: Incident): Message {
  const { id, startedAt, endedAt, mergedInto } = incident;
  const ended = `It is resolved after ${formatRoundedDuration((endedAt ?? startedAt) - startedAt)}.`;
  const message = endedAt === null ? "It is open again." : mergedInto === null ? ended : `It goes on in ${mergedInto}.`;
  const icon = mergedInto === null ? incidentIcon(incident) : "info";
  const update = notice(icon, [bold(headline(incident)), " · ", incidentChannelSpan(incident), ` · ${message}`]);
  return { ...update, summary: `${id}: ${headline(incident)}. ${message}` };
}
