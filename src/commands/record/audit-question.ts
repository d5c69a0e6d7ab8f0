// Turns the arguments of `audit` into a question for the audit log, and back into words of a command.

import type { AuditPeople, AuditQuestion } from "../../core/ports/requests.ts";
import type { Period, PeriodArgs } from "../../core/time/period.ts";
import { flag } from "../../core/verbs/params.ts";
import { formatPeriodFlags } from "../../core/verbs/period-flags.ts";

export interface AuditArgs extends PeriodArgs, Readonly<Record<keyof AuditPeople, string | undefined>> {
  readonly filter: string | undefined;
}

const peopleFlags = [
  ["approvedBy", "--approved-by"],
  ["deniedBy", "--denied-by"],
  ["requestedBy", "--requested-by"],
] as const;

export const personFlag = (deed: string) =>
  flag({ usage: "WHO", summary: `only requests that this person ${deed}: a mention, a name, me or anyone` });

/** `userId` is the asker's, for “me”. */
export function toQuestion(args: AuditArgs, period: Period, userId: string): Omit<AuditQuestion, "limit"> {
  const withMe = (text: string): string => text.trim().replace(/(^|\s)@?me(?=\s|$)/gi, `$1${userId}`);
  const people = peopleFlags.flatMap(([key]) => {
    const name = args[key]?.replace(/^@/, "").replace(/^any(?:one|body)$/i, "*");
    return name === undefined ? [] : [[key, withMe(name)] as const];
  });
  return {
    words: withMe(args.filter ?? ""),
    ...(people.length === 0 ? {} : { people: Object.fromEntries(people) }),
    ...(period.fromMs === 0 ? {} : { since: period.fromMs }),
    // The log's bound is included, and the end of a named day is the first moment of the next.
    ...(period.untilMs < period.now ? { until: period.untilMs - Number(typeof args.until === "object") } : {}),
  };
}

/** Returns null if a value would be read as a flag or as quotes when it is typed again. */
export function formatAuditCommand(args: AuditArgs): string | null {
  const { filter = "" } = args;
  if ([filter, ...peopleFlags.map(([key]) => args[key] ?? "")].some((text) => /(?:^| )-|["'`]/.test(text))) return null;
  const people = peopleFlags.flatMap(([key, name]) => {
    const who = args[key];
    return who === undefined ? [] : [name, /^\S+$/.test(who) ? who : `"${who}"`];
  });
  return ["audit", filter, ...people, ...formatPeriodFlags(args)].filter((word) => word !== "").join(" ");
}
