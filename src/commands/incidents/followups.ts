// `followups`: lists your follow-ups, all open ones, or those of one incident.

import { examplePart } from "../../core/hint.ts";
import { bold, message, type Part, type Text } from "../../core/messages/message.ts";
import { plainText } from "../../core/messages/plain-text.ts";
import { readIncidentId } from "../../core/records/incident.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { sentence } from "../../core/verbs/command-text.ts";
import { optionalParsedWord } from "../../core/verbs/params.ts";
import { followUpId, followUpLine } from "../../features/incidents/model/follow-ups/format.ts";

const maxShown = 15;

function readFilter(text: string): string | Refusal {
  const word = text.toLowerCase().replace(/^all$/, "open");
  const which = word === "mine" || word === "open" ? word : readIncidentId(word);
  return isRefusal(which)
    ? refuse("bad-argument", `“${text}” is not mine, open or an incident's id.`, examplePart("followups open"))
    : which;
}

export const listFollowUps = defineRead({
  name: "followups",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "List follow-ups",
  examples: ["followups", "followups open", "followups inc-12"],
  params: {
    which: optionalParsedWord(
      { usage: "WHICH", summary: "mine, open or an incident; default: the channel's incident, else mine" },
      readFilter,
    ),
  },
  needs: ["followUps", "incidents"],
  observe: async ({ followUps, incidents }, args, commandContext) => {
    const which = args.which ?? commandContext.incident?.id ?? "mine";
    const list = await followUps.list(which, commandContext);
    return isRefusal(list) ? list : { ...list, which, config: incidents.config() };
  },
  answer: ({ shown, hidden, isCut, which, config }, _, { requestedAt: now, person, isFiltered }) => {
    const lines: Text[] = [
      ...shown.map((entry) => followUpLine(entry, { now, config })),
      ...hidden.map((id) => [`${id} is private.`]),
    ];
    const heading =
      which === "mine"
        ? `Open follow-ups of ${person.name}`
        : which === "open"
          ? "Open follow-ups"
          : `Follow-ups of ${which}`;
    const title = `${heading}: ${lines.length || "none"}${isCut ? " (newest incidents only)" : ""}`;
    const first = shown.find(({ followUp }) => followUp.doneAt === null);
    const hint =
      first === undefined
        ? "To add one: `/ops followup`"
        : `To finish one: \`/ops followup done ${followUpId(first)}\``;
    const isLong = !isFiltered && lines.length > maxShown;
    return message(
      title,
      [
        { kind: "text", text: [bold(title)] },
        ...lines.slice(0, isLong ? maxShown : undefined).map((text): Part => ({ kind: "text", text })),
        { kind: "small", text: sentence(`${isLong ? "The file has all. " : ""}${hint}`) },
      ],
      isLong ? [{ name: "follow-ups.txt", title, text: lines.map((line) => `${plainText(line)}\n`).join("") }] : [],
    );
  },
});
