// Formats the complete, corrected `schedule` command that a refusal suggests.

import type { Schedule } from "../../../core/records/run.ts";
import type { Refusal } from "../../../core/refusal.ts";
import { refuse } from "../../../core/refusal.ts";
import type { ArgsOf } from "../../../core/verbs/params.ts";
import type { repeatFlags } from "./flags.ts";

/**
 * The arguments of a schedule. `before` is the schedule that it replaces; whatever is not given again stays the same.
 */
export type ScheduleArgs = ArgsOf<typeof repeatFlags> & {
  readonly command: string;
  readonly when: string;
  readonly before?: Schedule | undefined;
};

/** Replaces a text that can't appear inside the command with a placeholder name. */
const textOrPlaceholder = (text: string, name: string): string =>
  /["`\n]/.test(text) || text.length > 400 ? name : text;

export function formatScheduleCommand({ command, when, before, ends, missed, except }: ScheduleArgs): string {
  const start =
    before === undefined ? `schedule "${textOrPlaceholder(command, "COMMAND")}"` : `reschedule ${before.id}`;
  const flags = Object.entries({ ends, missed, except }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, /^[\w.-]+$/.test(value) ? value : name.toUpperCase()],
  );
  return `\`/ops ${[start, textOrPlaceholder(when, "WHEN"), ...flags].join(" ")}\``;
}

/** Wraps suggested commands in the schedule, so that “Did you mean `scale search 0`?” does not run a night's command now. */
export function withScheduledSuggestions(refusal: Refusal, args: ScheduleArgs): Refusal {
  const [verb = ""] = args.command.toLowerCase().split(" ");
  // If the verb is misspelled, each guess replaces it.
  const isGuess = (command: string): boolean => refusal.code === "no-such-verb" && !/^help\b/.test(command);
  const shouldWrap = (command: string): boolean =>
    isGuess(command) || command.startsWith(`${verb === "resize" ? "scale" : verb} `);
  const asSchedule = (command: string): string => formatScheduleCommand({ ...args, command, before: undefined });
  const hint = refusal.hint.replace(/`\/ops ([^`\n]+)`/gu, (all, command) =>
    shouldWrap(command) ? asSchedule(command) : all,
  );
  const choices = refusal.choices?.map(({ label, command }) => ({
    label,
    command: shouldWrap(command) ? asSchedule(command).slice("`/ops ".length, -1) : command,
  }));
  return { ...refusal, ...refuse(refusal.code, refusal.message, hint, choices), instead: [] };
}
