// `freeze`: blocks changes to an environment, cluster, namespace or workload until a given time.
// The freeze applies to everybody, on every surface.

import { draft } from "../../changes/drafts/change.ts";
import { digestOf } from "../../core/json/digest.ts";
import type { Json, JsonObject } from "../../core/json/json.ts";
import type { CalendarWindow } from "../../core/ports/freezes.ts";
import { formatFrozenScope, type StoredFreeze } from "../../core/records/freezes.ts";
import { fixesOf, isRefusal, type Refusal, refuse, withFixes, withWrongValue } from "../../core/refusal.ts";
import { plainTime } from "../../core/time/plain-time.ts";
import { momentText } from "../../core/time/zone.ts";
import { defineChange } from "../../core/verbs/action.ts";
import type { TypedArgs } from "../../core/verbs/context.ts";
import { flag, parsedFlag, parsedListFlag, rest } from "../../core/verbs/params.ts";
import { checkFreezeWindow, normalizeFreezeArgs, readList } from "./restrictions/freeze-args.ts";
import { type Frozen, readFrozen } from "./restrictions/frozen-workload.ts";

interface Facts {
  readonly frozen: Frozen;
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
  summary: "Block changes to an environment, cluster, namespace or workload",
  examples: [
    "freeze production for 2h because payment migration",
    "freeze production/payments --verbs apply,set-image --until 18:00 because of the audit",
    "freeze production --calendar holidays because of the season",
    "freeze deploy/checkout for 2h because I am migrating",
    "freeze everything because we do not understand what is happening",
  ],
  params: {
    scope: rest({
      usage: "SCOPE",
      summary: "environments or clusters, or with /NAMESPACE, or one workload, and how long: for 2h (4h if left out)",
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
    const frozen = await readFrozen({ freezes, clusters, catalogue }, typed, commandContext);
    if (isRefusal(frozen)) return withEnd(frozen, args.until);
    const days = args.calendar === undefined ? null : freezes.calendar(args.calendar, commandContext.requestedAt);
    return isRefusal(days) ? days : { frozen, set, days };
  },
  decide: ({ frozen: { namespacePath, ...frozen }, set, days }, args, commandContext) => {
    const from = Math.max(commandContext.requestedAt, days?.from ?? 0);
    const until = days?.until ?? Date.parse(args.until ?? "");
    const refusal = days === null ? null : checkFreezeWindow(days, commandContext.requestedAt);
    if (refusal !== null) return refusal;
    if (Number.isNaN(until))
      return refuse("bad-argument", "The freeze has no end.", "Add how long, for example: for 2h");
    const name = args.name ?? generateFreezeName(frozen, commandContext.requestedAt);
    const existing = set.find((entry) => entry.name === name);
    if (existing !== undefined && existing.until > commandContext.requestedAt)
      return withWrongValue(
        name,
        refuse(
          "already-so",
          `There is already a freeze “${name}”: ${existing.workload ? "one workload" : formatFrozenScope(existing)}, set by ${existing.by.name}.`,
          `Choose another --name, or end it: \`/ops unfreeze ${name}\``,
        ),
      );
    const before = existing === undefined ? null : (existing as unknown as Json);
    return draft({
      title: `Freeze ${formatFrozenScope(frozen)}${days === null ? ` until ${plainTime(until)}` : formatCalendarWindow(days, args.calendar)} (${name})`,
      changes: [
        {
          kind: "setting",
          setting: "freezes",
          item: name,
          before,
          after: { name, ...frozenJson(frozen), from, until },
        },
      ],
      goals: [{ kind: "setting", setting: "freezes", item: name, value: true }],
      undo: { kind: "command", invocation: { verb: "unfreeze", args: { name } }, says: `\`/ops unfreeze ${name}\`` },
      risks: [
        {
          kind: "stops-changes",
          level: "medium",
          says: `Changes to ${formatFrozenScope(frozen)} are refused, even approved ones.`,
          object: "",
        },
      ],
      notes: [
        ...(frozen.workload === undefined ? [] : [workloadNote]),
        "It ends by itself. A running change stops before its next step.",
      ],
      // Rules name places in `scope`, and no spelling of a workload may get past them.
      ...(namespacePath && { decidedAs: { verb: "freeze", args: { ...argsText(args), scope: namespacePath } } }),
    });
  },
});

/** Uses and names the calendar's time zone, because titles are read in every zone. */
function formatCalendarWindow({ from, until, zone }: CalendarWindow, calendar = ""): string {
  return ` on ${calendar}, from ${momentText(from, zone)} until ${momentText(until, zone)} ${zone}`;
}

/** A suggested scope replaces the typed one, and with it “for 2h”. */
function withEnd(refusal: Refusal, until: string | undefined): Refusal {
  if (!until) return refusal;
  const fixes = fixesOf(refusal)?.map((fix) => ({ ...fix, until }));
  return fixes === undefined ? refusal : withFixes(fixes, refusal);
}

const workloadNote =
  "It also holds the workload's pods, autoscaler, claims, ConfigMaps, Secrets, ServiceAccount, NetworkPolicies and traffic, also those that it shares.";

const argsText = (args: Readonly<Record<string, string | readonly string[] | undefined>>): TypedArgs =>
  Object.fromEntries(Object.entries(args).flatMap(([key, value]) => (value === undefined ? [] : [[key, `${value}`]])));

const frozenJson = ({ scope, workload }: Frozen): JsonObject => ({
  scope: { ...scope },
  ...(workload && { workload }),
});

/** Derives the freeze's name from its scope and time, so that every replan gives the same name. */
function generateFreezeName(frozen: Frozen, at: number): string {
  const letters = "0123456789abcdefghjkmnpqrstvwxyz";
  const hex = digestOf({ ...frozenJson(frozen), at }).slice("sha256:".length);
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
