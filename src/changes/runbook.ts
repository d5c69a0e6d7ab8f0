// Describes the start of a runbook or a schedule for cards, the policy and the digest.

import { backAt } from "../core/cron/times.ts";
import { clockText, weekdayOf } from "../core/cron/wall-clock.ts";
import { shortDigest } from "../core/json/digest.ts";
import { type Json, type JsonObject, mapAt } from "../core/json/json.ts";
import type { Piece, Text } from "../core/messages/message.ts";
import { time } from "../core/messages/message.ts";
import { plainTime } from "../core/messages/plain-text.ts";
import type { Place } from "../core/policy/policy.ts";
import type { ApprovedStep, Repeat, RunbookChange, Step } from "../core/records/planned-runbook.ts";
import { visible } from "../core/text/visible.ts";
import { formatDuration } from "../core/time/duration.ts";
import type { Timing } from "../core/time/timing.ts";
import { weekdayNames } from "../core/time/weekdays.ts";
import { shownAt } from "../core/time/zone.ts";
import { redactManifest, redactSide } from "../kubernetes/redact-diff.ts";
import type { ChangeView } from "./change-view.ts";

/** The card shows as many steps as are readable on a phone. The attached file has all of them. */
const maxStepsShown = 12;

export function runbookChangeView(change: RunbookChange): ChangeView {
  const { runbook, repeat, steps } = change;
  const name =
    repeat === null
      ? `runbook ${runbook?.name ?? `“${visible(change.title)}”`}`
      : `schedule of ${visible(repeat.command)}`;
  const shown = () => withoutSecrets(change);
  const text = () => [...headLines(shown()), ...shown().steps.flatMap(stepInFull), ""].join("\n");
  return {
    name,
    exactName: name,
    recorded: name,
    lock: name,
    typed: runbook?.name ?? (repeat === null ? "runbook" : "schedule"),
    holdsSecrets: false,
    card: () => ({ kind: "parts", parts: runbookCardParts(shown()) }),
    diff: text,
    text,
    json: () => approvedOf(shown()),
    lines: () => [
      ...headLines(shown()),
      ...steps.map((step) => `${stepTitle(step)}: ${[step.says, ...step.reach, ...step.risks].join(", ")}`),
    ],
    call: () => ({ content: approvedOf(change), says: name }),
    places: () => placesOfSteps(steps),
    content: () => approvedOf(change),
    risks: () => [],
  };
}

function withoutSecrets(change: RunbookChange): RunbookChange {
  const steps = change.steps.map((step): ApprovedStep => {
    if (step.work.kind !== "command") return step;
    const { command } = step.work;
    const { manifest, ...others } = command.typed;
    const shown =
      manifest === undefined
        ? {}
        : { manifest: JSON.stringify(redactManifest("runbook", mapAt(JSON.parse(manifest) as Json))) };
    const typed = { ...redactSide("runbook", others), ...shown };
    return { ...step, work: { ...step.work, command: { ...command, typed } } };
  });
  return { ...change, values: redactSide("runbook", change.values), steps };
}

/** Leaves out what changes by itself: what the steps would do today, and whether a disruption budget blocks them. */
function approvedOf({ steps, ...change }: RunbookChange): JsonObject {
  const lasting = steps.map(({ today: _, asks: __, alsoAsks: ___, risks, ...step }) => ({
    ...step,
    risks: risks.filter((risk) => risk !== "pdb-blocks"),
  }));
  return { ...change, steps: lasting } as unknown as JsonObject;
}

/**
 * Returns the scopes that the steps work in. The policy decides on their operations and on outside systems step by
 * step.
 */
export function placesOfSteps(steps: readonly ApprovedStep[]): readonly Place[] {
  const all = steps.flatMap(({ asks }) => asks?.places ?? []).map(({ operation: _, replicas: __, ...place }) => place);
  const inClusters = all.filter(({ system }) => system === undefined);
  return [...new Map((inClusters.length > 0 ? inClusters : all).map((one) => [JSON.stringify(one), one])).values()];
}

export function stepTitle({ name, role }: Pick<Step, "name" | "role">): string {
  return visible({ step: name, undo: `undo ${name}`, finally: `finally ${name}` }[role]);
}

function headLines({ runbook, values, account, repeat }: RunbookChange): readonly string[] {
  return [
    ...(runbook === null ? [] : [`runbook: ${runbook.name} ${runbook.version} (${shortDigest(runbook.digest)})`]),
    ...Object.entries(values).map(([name, value]) => `parameter ${name}: ${value}`),
    `account: ${account}`,
    ...(repeat === null ? [] : [`when: ${repeat.timing.words}`, `ends: ${plainTime(repeat.endsAt)}`]),
  ].map(visible);
}

function stepLines(step: ApprovedStep, position: number): readonly string[] {
  const title = { step: `${position + 1}. `, undo: "after a failure, ", finally: "" }[step.role] + stepTitle(step);
  return [`${title}: ${visible(step.says)}`, ...(step.today === "" ? [] : [`   today: ${visible(step.today)}`])];
}

function stepInFull(step: ApprovedStep, position: number): readonly string[] {
  const manifest = step.work.kind === "command" ? step.work.command.typed.manifest : undefined;
  const details = [
    `timeout: ${formatDuration(step.timeoutMs)}, on failure: ${step.onFailure}`,
    ...step.reach.map((one) => `may change: ${one}`),
    ...(step.risks.length === 0 ? [] : [`permitted risks: ${step.risks.join(", ")}`]),
    ...(manifest === undefined ? [] : JSON.stringify(JSON.parse(manifest), null, 2).split("\n")),
  ];
  return ["", ...stepLines(step, position), ...details.map((line) => `   ${visible(line)}`)];
}

function runbookCardParts({ steps, values, account, runbook, repeat }: RunbookChange): readonly Piece[] {
  const given = Object.entries(values).map(([name, value]) => visible(`${name}=${value}`));
  const version = runbook === null ? "" : `Runbook ${runbook.name}, version ${visible(runbook.version)}. `;
  const more =
    steps.length > maxStepsShown ? `${steps.length - maxStepsShown} more steps are in the attached file. ` : "";
  return [
    { kind: "code", text: [...given, ...steps.slice(0, maxStepsShown).flatMap(stepLines)].join("\n") },
    ...(repeat === null ? [] : [{ kind: "text", text: repeatText(repeat, repeat.times) } as const]),
    { kind: "small", text: [`${more}${version}It runs as the account ${account}.`] },
  ];
}

export function repeatText(
  repeat: Pick<Repeat, "timing" | "endsAt" | "missed" | "except">,
  times: readonly number[],
): Text {
  return [
    ...times.flatMap((ms, index) => [index === 0 ? "Next: " : " · ", time(ms)]),
    times.length === 0 ? "It ends " : ". It ends ",
    time(repeat.endsAt),
    `. After an outage it ${repeat.missed === "skip" ? "skips what it missed" : "catches up once"}.`,
    repeat.except === null ? "" : ` It skips the days of the calendar ${repeat.except}.`,
    earlyBackText(repeat.timing, times),
  ];
}

/** People read “weekdays at 20:00 until 07:00” as lasting over the weekend. */
function earlyBackText(timing: Timing, times: readonly number[]): string {
  const dayOf = (ms: number): number => weekdayOf(shownAt(ms, timing.zone));
  const startDays = new Set(times.map(dayOf));
  const back = times.map((ms) => backAt(timing, ms)).find((ms) => ms !== null && !startDays.has(dayOf(ms)));
  if (back == null || timing.backOnDays !== undefined || !/ \* \* [^*]+$/.test(timing.cron) || times.length < 5)
    return "";
  const clock = clockText(shownAt(back, timing.zone));
  return ` It also goes back on ${weekdayNames[dayOf(back)]} at ${clock}. To choose the days, write for example “until weekdays at ${clock}”.`;
}
