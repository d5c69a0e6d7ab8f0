// `freeze`: blocks changes to an environment, cluster or namespace until a given time.
// The freeze applies to everybody, on every surface.

import { draft } from "../../changes/drafts/change.ts";
import { digestOf } from "../../core/json/digest.ts";
import type { Json } from "../../core/json/json.ts";
import { plainTime } from "../../core/messages/plain-text.ts";
import type { CalendarWindow } from "../../core/ports/freezes.ts";
import { type FreezeScope, formatFreezeScope, type StoredFreeze } from "../../core/records/freezes.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { momentText } from "../../core/time/zone.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { flag, parsedFlag, parsedListFlag, rest } from "../../core/verbs/params.ts";
import { checkFreezeWindow, normalizeFreezeArgs, readList } from "./restrictions/freeze-args.ts";
import { readScope } from "./restrictions/freeze-scope.ts";

interface Facts {
  readonly scope: FreezeScope;
  readonly set: readonly StoredFreeze[];
  /** The calendar window to freeze; null if the freeze starts at once. */
  readonly days: CalendarWindow | null;
}

const namePattern = /^[a-z][a-z0-9-]{1,30}$/;

export const freeze = defineChange({
  name: "freeze",
  intent: "freeze",
  usableBy: ["runbooks", "schedules"],
  stops: true,
  schema: 1,
  summary: "Block changes to an environment, cluster or namespace",
  examples: [
    "freeze production for 2h because payment migration",
    "freeze production/payments --verbs apply,set-image --until 18:00 because of the audit",
    "freeze production --calendar holidays because of the season",
    "freeze everything because we do not understand what is happening",
  ],
  params: {
    scope: rest({
      usage: "SCOPE",
      summary: "environments or clusters, or with /NAMESPACE, and how long: for 2h (4h if left out)",
    }),
    until: flag({ usage: "TIME", summary: "until when: 18:00, or 2026-11-24T08:00, in your time zone" }),
    calendar: flag({ usage: "CALENDAR", summary: "on the next days of a calendar from the policy" }),
    verbs: parsedListFlag({ usage: "VERBS", summary: "only these commands, with commas between" }, readList),
    kinds: parsedListFlag({ usage: "KINDS", summary: "only these kinds, with commas between" }, readList),
    name: parsedFlag({ usage: "NAME", summary: "a name for the freeze; made up if left out" }, readName),
  },
  needs: ["freezes", "clusters", "catalogue"],
  settle: normalizeFreezeArgs,
  observe: async ({ freezes, clusters, catalogue }, args, commandContext): Promise<Facts | Refusal> => {
    const set = await freezes.set();
    if (isRefusal(set)) return set;
    const places = args.scope.split(" ").filter((place) => place !== "");
    const typed = { places, kinds: args.kinds ?? [], verbs: args.verbs ?? [] };
    const scope = await readScope(clusters, catalogue, { ...typed, otherEnvironments: freezes.databaseEnvironments() });
    if (isRefusal(scope)) return scope;
    const days = args.calendar === undefined ? null : freezes.calendar(args.calendar, commandContext.requestedAt);
    return isRefusal(days) ? days : { scope, set, days };
  },
  decide: ({ scope, set, days }, args, commandContext) => {
    const from = Math.max(commandContext.requestedAt, days?.from ?? 0);
    const until = days?.until ?? Date.parse(args.until ?? "");
    const refusal = days === null ? null : checkFreezeWindow(days, commandContext.requestedAt);
    if (refusal !== null) return refusal;
    if (Number.isNaN(until))
      return refuse("bad-argument", "The freeze has no end.", "Add how long, for example: for 2h");
    const name = args.name ?? generateFreezeName(scope, commandContext.requestedAt);
    const existing = set.find((entry) => entry.name === name);
    if (existing !== undefined && existing.until > commandContext.requestedAt)
      return refuse(
        "already-so",
        `There is already a freeze “${name}”: ${formatFreezeScope(existing.scope)}, set by ${existing.by.name}.`,
        `Choose another --name, or end it: \`/ops unfreeze ${name}\``,
      );
    const before = existing === undefined ? null : (existing as unknown as Json);
    return draft({
      title: `Freeze ${formatFreezeScope(scope)}${days === null ? ` until ${plainTime(until)}` : formatCalendarWindow(days, args.calendar)} (${name})`,
      changes: [
        {
          kind: "setting",
          setting: "freezes",
          item: name,
          before,
          after: { name, scope: scopeJson(scope), from, until },
        },
      ],
      goals: [{ kind: "setting", setting: "freezes", item: name, value: true }],
      undo: { kind: "command", invocation: { verb: "unfreeze", args: { name } }, says: `\`/ops unfreeze ${name}\`` },
      risks: [
        {
          kind: "stops-changes",
          level: "medium",
          says: `Changes to ${formatFreezeScope(scope)} are refused, even approved ones.`,
          object: "",
        },
      ],
      notes: ["It ends by itself. A running change stops before its next step."],
    });
  },
});

/** Uses and names the calendar's time zone, because titles are read in every zone. */
function formatCalendarWindow({ from, until, zone }: CalendarWindow, calendar = ""): string {
  return ` on ${calendar}, from ${momentText(from, zone)} until ${momentText(until, zone)} ${zone}`;
}

const scopeJson = (scope: FreezeScope): Json => ({ ...scope });

/** Derives the freeze's name from its scope and time, so that every replan gives the same name. */
function generateFreezeName(scope: FreezeScope, at: number): string {
  const letters = "0123456789abcdefghjkmnpqrstvwxyz";
  const hex = digestOf({ scope: scopeJson(scope), at }).slice("sha256:".length);
  const suffix = [0, 2, 4, 6].map((from) => letters[Number.parseInt(hex.slice(from, from + 2), 16) & 31] ?? "0");
  return `fz-${suffix.join("")}`;
}

function readName(text: string): string | Refusal {
  if (namePattern.test(text)) return text;
  return refuse(
    "bad-argument",
    `“${text}” can't be the name of a freeze.`,
    "Use small letters, digits and hyphens, such as payment-migration.",
  );
}
