// `note` and `incident mark`: add a note or a Slack message to an incident's timeline.

import { examplePart } from "../../core/hint.ts";
import type { Incident } from "../../core/records/incident.ts";
import type { Refusal } from "../../core/refusal.ts";
import { refuse } from "../../core/refusal.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { parsedWord } from "../../core/verbs/params.ts";
import { confirmationReply, incidentParam, proseParam } from "./params.ts";

const addedText = ({ id }: Incident): string => `Saved in the timeline of ${id}.`;

export const note = defineOwn({
  name: "note",
  stops: false,
  summary: "Add a note to an incident's timeline",
  examples: ["note the cache was flushed at 13:55", "note inc-12 support has 40 tickets"],
  params: { text: proseParam("what you saw, did or decided"), incident: incidentParam },
  needs: ["incidents"],
  run: async ({ incidents }, { incident, text }, commandContext) =>
    text === ""
      ? refuse("missing-argument", "The note has no text.", examplePart("note the cache was flushed at 13:55"))
      : confirmationReply(await incidents.note(incident, { text }, commandContext), addedText),
});

const readTs = (text: string): string | Refusal =>
  /^\d{10}\.\d{6}$/.test(text)
    ? text
    : refuse(
        "bad-argument",
        `“${text}” is not the timestamp of a message.`,
        "React to the message with 📌, or use the shortcut “Add to incident timeline”.",
      );

export const markMessage = defineOwn({
  name: "incident mark",
  stops: false,
  summary: "Add a message to the timeline, as 📌 does",
  examples: ["incident mark 1798000000.000100"],
  params: {
    ts: parsedWord({ usage: "TS", summary: "Slack's timestamp of a message in this channel" }, readTs),
    incident: incidentParam,
  },
  needs: ["incidents"],
  run: async ({ incidents }, { incident, ts }, commandContext) =>
    confirmationReply(await incidents.note(incident, { ts }, commandContext), addedText),
});
