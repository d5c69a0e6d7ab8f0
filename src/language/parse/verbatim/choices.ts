// Keeps the buttons of a refusal from requesting anything but the text and the script that the person sent.

import { joinLines } from "../../../core/hint.ts";
import type { CommandInput } from "../../../core/ports/surface.ts";
import { hintOf, isRefusal, type Refusal, withHint } from "../../../core/refusal.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import { commandText, hasVerbatimText } from "../../../dispatch/resolve/command-text.ts";
import type { Verbs } from "../../../dispatch/resolve/parsed.ts";
import { parse } from "../parse.ts";
import { fitsButton } from "./parse.ts";
import { splitVerbatim } from "./split.ts";

/** A button can't carry an attachment, so its command asks for the script again. */
export function withWholeChoices(refusal: Refusal, { text, document }: CommandInput, verbs: Verbs): Refusal {
  if (refusal.choices === undefined || splitVerbatim(text, verbs) === null) return refusal;
  const withScript = (command: string): string => {
    const parsed = parse(command, verbs);
    if (document === null || isRefusal(parsed) || !hasVerbatimText(parsed) || !("script" in parsed.action.params))
      return command;
    return escapedText(commandText(parsed.action, { ...parsed.typed, script: "" }, { ...parsed, place: parsed }));
  };
  const choices = refusal.choices
    .map(({ label, command }) => ({ label, command: withScript(command) }))
    .filter(({ command }) => fitsButton(command));
  const notes = [
    ...(document === null ? [] : ["A button asks for the script again. If you type the command, attach it again."]),
    ...(choices.length < refusal.choices.length
      ? ["The command does not fit a button: send it again, corrected."]
      : []),
  ];
  return withHint(joinLines([hintOf(refusal), ...notes]), { ...refusal, choices });
}
