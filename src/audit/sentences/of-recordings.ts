// Sentences for the audit events of a shell's end and of its recording.

import { getOwn } from "../../core/get-own.ts";
import { at, type JsonObject, textAt } from "../../core/json/json.ts";
import { code, type Text } from "../../core/messages/message.ts";
import { shellEndPhrases } from "../../core/records/recording.ts";
import { say } from "./phrases.ts";
import type { SentenceTemplate } from "./template.ts";

const shellOf = (details: JsonObject) => code(textAt(details, "shell"));

function recordingText(details: JsonObject): Text {
  const sha256 = textAt(details, "sha256");
  if (sha256 === "") return ["It has no recording that can be read"];

  const lacks = at(details, "isComplete") === true ? "" : " may lack its last second, and";
  return say`Its recording${lacks} has the SHA-256 ${code(sha256)}`;
}

export const recordingSentences = {
  "shell.ended": {
    did: ({ details }, names) => {
      const cause = textAt(details, "cause");
      const shell = say`the shell ${shellOf(details)} of ${names.of(textAt(details, "holder"))}`;
      const why = getOwn<string>(shellEndPhrases, cause) ?? cause;
      return say`${shell} in ${code(textAt(details, "pod"))} ended: ${why}. ${recordingText(details)}`;
    },
    not: "the end of a shell was not recorded",
  },
  "recording.handed-over": {
    did: (record, names) => say`the recording of ${shellOf(record.details)} is handed to ${names.actor(record)}`,
    not: "a recording was not handed over",
  },
  "recording.erased": {
    did: ({ details }) => say`the recording of ${shellOf(details)} is erased: its time is over`,
    not: "a recording was not erased",
  },
} as const satisfies Record<string, SentenceTemplate>;
