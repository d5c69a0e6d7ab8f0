// Runs the runbook steps that change nothing: waits, metrics, confirmations, gates and reads.

import type { Command } from "../../core/records/procedure.ts";
import { isRefusal } from "../../core/refusal.ts";
import { fill } from "../../core/runbooks/fill.ts";
import type { Pause } from "../../core/runbooks/runbook.ts";
import { durationText } from "../../core/verbs/params.ts";
import { privateIncidentOf } from "../../dispatch/privacy/of-request.ts";
import { readAs } from "../../dispatch/read.ts";
import { deadlineOf } from "./course.ts";
import { whyClosed } from "./gate.ts";
import { readMetric } from "./metric.ts";
import { invokeStep } from "./plan-step.ts";
import type { AtTurn, Move } from "./turn.ts";
import { afterRefusal, personAtTurn, stepDone, stepFailed, valuesAt } from "./turn.ts";

export function waitTurn({ now, run }: AtTurn, until: number): Move {
  return now >= until ? stepDone(`It waited ${durationText(now - run.turn.since)}.`) : { kind: "wait", until };
}

export function confirmTurn({ run: { turn }, step, now }: AtTurn, question: string): Move {
  if (typeof turn.confirmedBy === "string") return stepDone(`${turn.confirmedBy} confirmed.`);
  const deadline = deadlineOf(step, turn.since + step.timeoutMs);
  if (now >= deadline.at) return stepFailed(`Nobody confirmed within ${durationText(step.timeoutMs)}.`);
  return { kind: "wait", until: deadline.at, turn: { says: question, confirmedBy: null, deadline } };
}

const lookEveryMs = 10_000;
/** After a longer gap between readings, the metric's hold time starts again. */
const longestGapMs = 60_000;

export async function metricTurn(at: AtTurn, metric: Extract<Pause, { kind: "metric" }>): Promise<Move> {
  const { handling, run, step, now } = at;
  const person = await personAtTurn(at);
  const read = isRefusal(person) ? person : await readMetric(handling.deps, fill(metric, valuesAt(at)), person);
  if (isRefusal(read)) return afterRefusal(at, read);
  const { holds } = run.turn;
  const since = holds !== undefined && now - holds.seenAt <= longestGapMs ? holds.since : now;
  if (read.holds && now - since >= metric.forMs) return stepDone(read.says);
  const deadline = deadlineOf(step, run.turn.since + metric.forMs + step.timeoutMs);
  if (now >= deadline.at) return stepFailed(`The metric did not hold in time. ${read.says}`);
  const until = Math.min(now + lookEveryMs, deadline.at, read.holds ? since + metric.forMs : Infinity);
  return {
    kind: "wait",
    until,
    turn: { says: read.says, deadline, holds: read.holds ? { since, seenAt: now } : undefined },
  };
}

/** null: the gate is open, and the step's own work begins. */
export async function gateTurn(at: AtTurn, dataset: string): Promise<Move | null> {
  const person = await personAtTurn(at);
  const closed = isRefusal(person) ? person : await whyClosed(at.handling.deps, person, dataset);
  if (closed !== null) return afterRefusal(at, closed);
  return at.step.work.kind === "wait" ? stepDone(`The gate of ${dataset} is open.`) : null;
}

export async function readTurn(at: AtTurn, command: Command): Promise<Move> {
  const { handling, run, now } = at;
  const person = await personAtTurn(at);
  if (isRefusal(person)) return afterRefusal(at, person);
  const stepOf = at.procedure.repeat === null ? "runbook" : "schedule";
  const channelId = (await privateIncidentOf(handling.deps.store, at.approved))?.room.channelId ?? run.channelId;
  const asking = { person, requestedAt: now, channelId, stepOf, isShared: true } as const;
  // A channel may have been shared with another company since.
  const channel = await handling.deps.people.channel(channelId);
  const found = isRefusal(channel) ? channel : await invokeStep(handling, command, asking);
  const answer = isRefusal(found) ? found : await readAs(handling, { ...found, person, asking });
  if (isRefusal(answer)) return afterRefusal(at, answer);
  // Results are for whoever may list runs; the answer is for this channel.
  return { kind: "end", result: { outcome: "done", says: "Its answer is in the thread." }, answer };
}
