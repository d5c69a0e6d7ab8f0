// A fake of PagerDuty's GET /oncalls, /schedules/{id} and /v3/schedules/{id}, with its Accept header and pagination.

import type { PagerDutySettings } from "../../../src/integrations/pagerduty/on-calls.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";

export interface OnCallEntry {
  readonly user: string;
  readonly name: string;
  readonly schedule: string;
  readonly from: number;
  readonly until: number;
}

export interface PagerDutyState {
  /** Schedules that no escalation policy uses: /oncalls has nothing of them. */
  readonly unescalated: Set<string>;
  /** Schedules that only /v3/schedules serves. */
  readonly shiftBased: Set<string>;
}

const accept = /^application\/(vnd\.pagerduty\+json;version=2|json)$/;
/** The API's own default and largest page. */
const [defaultPageSize, maxPageSize] = [25, 100];

/** It has the schedule of its settings, and those of the entries. */
export function fakePagerDuty(entries: readonly OnCallEntry[]): PagerDutyState & FakeSystem<PagerDutySettings> {
  const state = { unescalated: new Set<string>(), shiftBased: new Set<string>() };
  const settings = { name: "leads", schedule: "PI7DH85", people: new Map<string, string>() };
  const known = new Set([settings.schedule, ...entries.map(({ schedule }) => schedule)]);
  return { ...state, settings, answer: (call) => answer(call, { ...state, entries, known }) };
}

interface Held extends PagerDutyState {
  readonly entries: readonly OnCallEntry[];
  readonly known: ReadonlySet<string>;
}

function answer(
  { method, path, query, headers }: FakeSystemCall,
  { entries, unescalated, shiftBased, known }: Held,
): FakeSystemAnswer {
  if (!accept.test(String(headers.accept))) return { status: 406, body: { error: { message: "Accept" } } };
  const [, v3, schedule] = /^(\/v3)?\/schedules\/(\w+)$/.exec(path) ?? [];
  if (method === "GET" && path === "/oncalls")
    return {
      status: 200,
      body: page(
        entries.filter((one) => !unescalated.has(one.schedule)),
        query,
      ),
    };
  if (method !== "GET" || schedule === undefined || !known.has(schedule))
    return { status: 404, body: { error: { message: "Not Found", code: 2100 } } };
  if (shiftBased.has(schedule) !== (v3 !== undefined))
    return { status: 400, body: { error: { message: "Invalid Input Provided", code: 2001 } } };
  return { status: 200, body: (v3 === undefined ? scheduleOf : shiftBasedOf)(schedule, entries, query) };
}

/** Every entry stands in two escalation policies, so it comes twice, as schedules that several policies use do. */
function page(entries: readonly OnCallEntry[], asked: URLSearchParams): object {
  const schedules = asked.getAll("schedule_ids[]");
  const [since, until] = ["since", "until"].map((key) => Date.parse(asked.get(key) ?? ""));
  const limit = Math.min(Number(asked.get("limit") ?? defaultPageSize), maxPageSize);
  const offset = Number(asked.get("offset") ?? 0);
  const found = entries
    .filter((one) => schedules.includes(one.schedule) && one.from < (until ?? 0) && one.until > (since ?? 0))
    .flatMap((one) => ["PT20YPA", "PX7QPLR"].map((policy) => entryOf(one, policy)));
  const oncalls = found.slice(offset, offset + limit);
  return { oncalls, limit, offset, more: offset + limit < found.length, total: null };
}

/** Entries are cut off at the time that was asked for, unless `overflow` is true. */
function renderedEntries(id: string, entries: readonly OnCallEntry[], asked: URLSearchParams) {
  const [since = 0, until = 0] = ["since", "until"].map((key) => Date.parse(asked.get(key) ?? ""));
  const isWhole = asked.get("overflow") === "true";
  return entries
    .filter((one) => one.schedule === id && one.from < until && one.until > since)
    .map(({ user, name, from, until: end }) => ({
      start: iso(isWhole ? from : Math.max(from, since)),
      end: iso(isWhole ? end : Math.min(end, until)),
      user: { id: user, type: "user_reference", summary: name },
    }));
}

/** Time that nobody covers is listed too. The final schedule comes only where it is asked for. */
function shiftBasedOf(id: string, entries: readonly OnCallEntry[], asked: URLSearchParams): object {
  const assigned = renderedEntries(id, entries, asked).map(({ start, end, user }) => ({
    start_time: start,
    end_time: end,
    member: { type: "user_member", user_id: user.id },
  }));
  const gap = { start_time: asked.get("since"), end_time: asked.get("until"), member: { type: "empty_member" } };
  const final = { type: "final_schedule", computed_shift_assignments: assigned.length > 0 ? assigned : [gap] };
  const included = asked.get("include[]") === "final_schedule" ? { final_schedule: final } : {};
  return { schedule: { id, type: "schedule_v3", time_zone: "UTC", rotations: [], ...included } };
}

function scheduleOf(id: string, entries: readonly OnCallEntry[], asked: URLSearchParams): object {
  const found = renderedEntries(id, entries, asked);
  const final = { name: "Final Schedule", rendered_schedule_entries: found, rendered_coverage_percentage: 100 };
  return { schedule: { id, type: "schedule", time_zone: "UTC", escalation_policies: [], final_schedule: final } };
}

const iso = (ms: number): string => new Date(ms).toISOString().replace(".000Z", "Z");

function entryOf({ user, name, schedule, from, until }: OnCallEntry, policy: string): object {
  return {
    escalation_policy: { id: policy, type: "escalation_policy_reference" },
    escalation_level: 1,
    schedule: { id: schedule, type: "schedule_reference" },
    user: { id: user, type: "user_reference", summary: name },
    start: iso(from),
    end: iso(until),
  };
}
