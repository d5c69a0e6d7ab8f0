// Offers a command for each part of a sentence, and lists the words that no command covers.

import { joinLines } from "../../core/hint.ts";
import { asOffer, hintFields, type Refusal } from "../../core/refusal.ts";
import type { RefusalCode } from "../../core/refusal-codes.ts";
import { orCommands } from "../../core/verbs/command-text.ts";
import { answerDelayedCommand, type DelayedCommand } from "./later.ts";
import type { TimeContext } from "./phrases/schedule-time.ts";
import { leftOutNote, toChoices } from "./reply.ts";

export interface Offer {
  /** For each part, the commands that it may mean. */
  readonly parts: readonly (readonly DelayedCommand[])[];
  readonly leftOut: readonly string[];
  readonly notes: readonly string[];
}

/** Pure. Nothing runs, not even a read: the person chooses the order. */
export function offerParts({ parts, leftOut, notes }: Offer, code: RefusalCode, timeContext: TimeContext): Refusal {
  const answers = parts.map((options) => options.map((command) => answerDelayedCommand(command, timeContext)));
  const offers = answers
    .map((options) => options.flatMap(({ commands }) => commands))
    .filter((commands) => commands.length > 0);
  const reasons = [...new Set(answers.flat().flatMap(({ why }) => why ?? []))];
  const [why = "No command fits", ...otherReasons] = reasons;
  const hint = [
    ...(offers.length > 1 ? ["Each is a command of its own, with its own button."] : []),
    ...(offers.length > 0 ? reasons : otherReasons).map((reason) => `${reason}.`),
    ...answers.flat().flatMap((answer) => answer.notes),
    leftOutNote(leftOut),
    ...notes,
  ];
  return asOffer({
    kind: "refusal",
    code,
    message:
      offers.length > 0 ? `Did you mean ${offers.map(orCommands).join(" and ")}?` : `${why}, so nothing was requested.`,
    ...hintFields(joinLines([...new Set(hint)])),
    choices: toChoices([...new Set(offers.flat())]),
  });
}
