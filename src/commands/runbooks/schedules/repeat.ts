// Shared code of `schedule` and `reschedule`: parses the times and the end, dry-runs the command and builds the plan.

import { draft } from "../../../changes/drafts/change.ts";
import { isCalendarDay, nextTime } from "../../../core/cron/times.ts";
import { mapCommands, retypePart } from "../../../core/hint.ts";
import type { RequestId } from "../../../core/ids.ts";
import type { Calendar } from "../../../core/policy/policy.ts";
import type { Draft } from "../../../core/records/plan.ts";
import type { Repeat } from "../../../core/records/planned-runbook.ts";
import type { Schedule } from "../../../core/records/run.ts";
import {
  hintOf,
  isRefusal,
  type Refusal,
  refuse,
  refuseValue,
  withFixes,
  withWrongValue,
  wrongValueOf,
} from "../../../core/refusal.ts";
import { dayMs } from "../../../core/time/duration.ts";
import { firstMomentAt, momentText, toZonedTime } from "../../../core/time/zone.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import type { ArgsOf } from "../../../core/verbs/params.ts";
import { readDuration } from "../../../core/verbs/read-args.ts";
import type { RunbookDryRun, RunbookService } from "../../../features/runbooks/model/port.ts";
import { readTiming, withNearestZones } from "../../../features/runbooks/model/timing/read-timing.ts";
import { defaultDays, maxDays, type repeatFlags } from "./flags.ts";

export const whenParam = {
  usage: "WHEN",
  summary: "such as tonight at 22:00, weekdays at 01:30 Europe/Berlin until 06:00, or a cron expression",
  hasExample: true,
};

export async function dryRunSchedule(
  runbookService: RunbookService,
  args: ScheduleArgs,
  commandContext: CommandContext,
): Promise<RunbookDryRun | Refusal> {
  const { command, before } = args;
  const now = commandContext.requestedAt;
  const zoneAndTime = { zone: before?.timing.zone ?? commandContext.person.zone, now };
  const timing = readTiming(args.when, zoneAndTime);
  if (isRefusal(timing)) {
    const corrected = withNearestZones(args.when);
    // A command of one word may be the start of a longer one that was typed without quotes.
    const shown = timing.code === "bad-argument" && !args.command.includes(" ") ? "COMMAND" : args.command;
    const template = formatScheduleCommand({ ...args, command: shown, when: "WHEN" });
    const suggestion = isRefusal(readTiming(corrected, zoneAndTime))
      ? `Type \`/ops ${template}\`, with WHEN such as weekdays at 01:30 until 06:00.`
      : retypePart(formatScheduleCommand({ ...args, when: corrected }));
    return withWrongValue(args.when, refuse(timing.code, timing.message, [hintOf(timing), suggestion]));
  }
  const longestCommand = formatScheduleCommand({ ...args, ends: `${maxDays}d` });
  const endsAt =
    args.ends === undefined ? (before?.endsAt ?? now + defaultDays * dayMs) : readEnd(args.ends, timing.zone, now);
  if (isRefusal(endsAt))
    return withWrongValue(
      wrongValueOf(endsAt),
      refuse(endsAt.code, endsAt.message, [hintOf(endsAt), retypePart(longestCommand)]),
    );
  const except = args.except ?? before?.except ?? null;
  const names = runbookService.calendars().map(({ name }) => name);
  if (except !== null && !names.includes(except))
    return {
      ...refuseValue(
        except,
        `The policy has no calendar “${except}”.`,
        names.length > 0 ? `It has ${names.join(", ")}.` : "The bot's admin can add one under policy.calendars.",
      ),
      ...(names.length === 0 && { byOthers: true }),
    };
  const times = nextFiveTimes({ timing, endsAt, except }, runbookService.calendars(), now);
  if (times.length === 0)
    return refuseValue(
      timing.words,
      `“${timing.words}” does not come before the schedule ends, ${momentText(endsAt, timing.zone)}.`,
      `Choose another time, or a later end: \`/ops ${longestCommand}\``,
    );
  const missed = args.missed ?? before?.missed ?? "skip";
  const repeat = { command, timing, endsAt, missed, except, times, replaces: before?.id ?? null };
  const dryRunResult = await runbookService.dryRunSchedule(repeat, commandContext);
  return isRefusal(dryRunResult) ? withScheduledSuggestions(dryRunResult, args) : dryRunResult;
}

function readEnd(text: string, zone: string, now: number): number | Refusal {
  const day = /^\d{4}-\d\d-\d\d$/.test(text) ? Date.parse(text) : Number.NaN;
  const isDay = !Number.isNaN(day) && new Date(day).toISOString().startsWith(text);
  const ms = isDay ? firstMomentAt(day + dayMs, zone) - now : readDuration(text.toLowerCase());
  if (isRefusal(ms))
    return refuseValue(text, `--ends must be a day or a duration, not “${text}”.`, "Write it like 2027-01-31 or 60d.");
  if (ms <= maxDays * dayMs) return now + ms;
  return refuse(
    "too-long",
    `A schedule lasts at most ${maxDays} days, and --ends ${text} is later.`,
    "Renew it before it ends.",
  );
}

export function nextFiveTimes(
  { timing, endsAt, except }: Pick<Repeat, "timing" | "endsAt" | "except">,
  calendars: readonly Calendar[],
  now: number,
): readonly number[] {
  const calendar = calendars.find(({ name }) => name === except);
  const times: number[] = [];
  for (let at = nextTime(timing, now); at !== null && at < endsAt && times.length < 5; at = nextTime(timing, at)) {
    if (calendar === undefined || !isCalendarDay(calendar, at)) times.push(at);
    else at = endOfDay(at, calendar.zone) - 1;
  }
  return times;
}

function endOfDay(ms: number, zone: string): number {
  const { year, month, day } = toZonedTime(ms, zone);
  return Math.max(ms + 1, firstMomentAt(Date.UTC(year, month - 1, day + 1), zone));
}

export function scheduleDraft(
  { change, risks }: RunbookDryRun,
  { requestId = "SCHEDULE" as RequestId }: CommandContext,
): Draft {
  const { command = "", timing, replaces = null } = change.repeat ?? {};
  const when = timing?.words ?? "";
  return draft({
    title: `Schedule “${change.title}” ${when}`,
    changes: [change],
    goals: [{ kind: "procedure" }],
    undo: { kind: "none", because: `to end it: \`/ops unschedule ${requestId}\`` },
    risks,
    notes: replaces === null ? [] : [`It replaces the schedule ${replaces}.`],
    decidedAs: {
      verb: "schedule",
      args: { command, when, ...(change.runbook === null ? {} : { runbook: change.runbook.name }) },
    },
  });
}

// Formats the complete, corrected `schedule` command that a refusal suggests.

/**
 * The arguments of a schedule. `before` is the schedule that it replaces; whatever is not given again stays the same.
 */
type ScheduleArgs = ArgsOf<typeof repeatFlags> & {
  readonly command: string;
  readonly when: string;
  readonly before?: Schedule | undefined;
};

/** Replaces a text that can't appear inside the command with a placeholder name. */
const textOrPlaceholder = (text: string, name: string): string =>
  /["`\n]/.test(text) || text.length > 400 ? name : text;

function formatScheduleCommand({ command, when, before, ends, missed, except }: ScheduleArgs): string {
  const start =
    before === undefined ? `schedule "${textOrPlaceholder(command, "COMMAND")}"` : `reschedule ${before.id}`;
  const flags = Object.entries({ ends, missed, except }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, /^[\w.-]+$/.test(value) ? value : name.toUpperCase()],
  );
  return [start, textOrPlaceholder(when, "WHEN"), ...flags].join(" ");
}

/** Wraps suggested commands in the schedule, so that “Did you mean `scale search 0`?” does not run a night's command now. */
function withScheduledSuggestions(refusal: Refusal, args: ScheduleArgs): Refusal {
  const [verb = ""] = args.command.toLowerCase().split(" ");
  // If the verb is misspelled, each guess replaces it.
  const isGuess = (command: string): boolean => refusal.code === "no-such-verb" && !/^help\b/.test(command);
  const shouldWrap = (command: string): boolean =>
    isGuess(command) || command.startsWith(`${verb === "resize" ? "scale" : verb} `);
  const wrap = (command: string): string =>
    shouldWrap(command) ? formatScheduleCommand({ ...args, command, before: undefined }) : command;
  const hint = mapCommands(hintOf(refusal), wrap);
  const choices = refusal.choices?.map(({ label, command }) => ({ label, command: wrap(command) }));
  return withFixes([], { ...refusal, ...refuse(refusal.code, refusal.message, hint, choices) });
}
