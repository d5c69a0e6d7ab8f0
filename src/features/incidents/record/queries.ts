// Records queries typed in an incident's channel in its timeline and checklist, and decides which are shared.

import type { Message } from "../../../core/messages/message.ts";
import { message } from "../../../core/messages/message.ts";
import { toPersonRef } from "../../../core/person.ts";
import type { ChecklistItem } from "../../../core/records/incident.ts";
import { isOngoing } from "../../../core/records/incident-status.ts";
import type { Refusal } from "../../../core/refusal.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { typedLine } from "../../../core/text/one-line.ts";
import { escapedText, sentence } from "../../../core/verbs/command-text.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { commandText, type Parsed } from "../../../dispatch/api/arguments.ts";
import { isAnsweredToAll } from "../../../dispatch/api/incidents.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { parse } from "../../../language/parse/parse.ts";
import { withTicks } from "../model/checklist.ts";
import type { NewTimelineEntry } from "../model/step.ts";
import { changeIncident } from "./store-step.ts";

/** In an incident, "no such log line" is a finding, not a mistake by the requester. */
export function asFinding(answer: Message | Refusal, { incident }: CommandContext): Message | Refusal {
  if (incident === undefined || !isRefusal(answer) || answer.code !== "no-logs") return answer;
  return message(answer.message, [
    { kind: "text", icon: "info", text: [answer.message] },
    { kind: "small", text: sentence(answer.hint) },
  ]);
}

/** They repeat the incident's own records. Each question runs one, so they would crowd out the timeline's events. */
const recordVerbs: readonly string[] = ["incident brief", "incident similar"];

/** Runs in the background, so a read is answered even while the store is down. */
export function noteQuery(
  deps: Deps,
  { person, incident, message: sourceMessage }: CommandContext,
  parsed: Parsed,
  answer: Message,
): void {
  if (incident === undefined || !isOngoing(incident)) return;
  const isPersonal = !isAnsweredToAll(parsed) || recordVerbs.includes(parsed.action.name);
  const formatCommand = (line: Parsed | Refusal) =>
    isRefusal(line) ? null : commandText(line.action, line.typed, { place: line });
  const command = formatCommand(parsed);
  const isQuoted = !isPersonal && answer.shownPlan !== "other";
  const entry: NewTimelineEntry = {
    kind: "query",
    text: typedLine(`${person.name} ran “${command}”${isQuoted ? `: ${answer.summary}` : "."}`, 400),
    ...(sourceMessage === undefined ? {} : { message: { channelId: sourceMessage.channelId, ts: sourceMessage.ts } }),
  };
  // Why? under an alert runs the checklist's diagnosis too.
  const { alert: _alert, ...typed } = parsed.typed;
  const checked = formatCommand({ ...parsed, typed });
  const matches = (item: ChecklistItem) =>
    item.command !== undefined && formatCommand(parse(escapedText(item.command), deps.verbs)) === checked;
  // A personal query is noted only where the checklist asks for it, and never with its answer.
  if (isPersonal && !incident.checklist?.items.some((item) => item.tickedBy === undefined && matches(item))) return;
  changeIncident(deps, { id: incident.id, actor: person }, (current) => ({
    incident: withTicks(current, matches, toPersonRef(person)),
    happened: [entry],
  })).catch((error: unknown) =>
    deps.log.warn("a query is missing in the timeline", {
      incident: incident.id,
      error: error instanceof Error ? error : undefined,
    }),
  );
}
