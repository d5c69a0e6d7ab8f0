// Advances one run by a step: starts it, polls it or ends it. The only caller of an operator's three functions.

import type { Clock } from "../core/ports/clock.ts";
import { oneLine } from "../core/text/one-line.ts";
import { settled } from "./accept.ts";
import type { Kept, Shelf } from "./kept.ts";
import type { Call, Handle, Observed, Operator, Resource, Unknown } from "./operator.ts";
import { isUnderWay, type Run } from "./protocol.ts";

export interface Serving {
  readonly operator: Operator;
  readonly shelf: Shelf;
  readonly clock: Clock;
}

export const callMs = 30_000;
/** A call lives no longer than its deadline here, and as long again at the platform. */
export const heldMs = 2 * callMs;
export const mostAttempts = 5;

export const needsWork = ({ status, run }: Kept): boolean =>
  status !== "deleted" && run !== null && isUnderWay(run.runtime);

export async function advance(serving: Serving, kept: Kept): Promise<void> {
  if (!needsWork(kept)) return;
  const { handle } = kept.start;
  if (handle === null) return start(serving, kept);
  // Polls first: a platform may refuse to cancel a run that has ended.
  const now = await observe(serving, kept, handle);
  if (now !== null && needsWork(now) && now.status !== "active") await end(serving, now, handle);
}

async function start(serving: Serving, seen: Kept): Promise<void> {
  const now = serving.clock.now();
  const held = await changeRun(serving, seen, (kept) => {
    const { handle, heldUntil, attempts, startedAt } = kept.start;
    if (handle !== null || heldUntil > now) return null;
    if (attempts >= mostAttempts) return gaveUp(kept);
    return { ...kept, start: { handle, attempts: attempts + 1, startedAt: startedAt || now, heldUntil: now + heldMs } };
  });
  if (held === null || !needsWork(held)) return;
  const isRepeat = held.start.attempts > 1;
  // A process that stalled here may have lost the run to another one.
  if (serving.clock.now() + callMs > held.start.heldUntil) return;
  const got = await called(serving, held, (resource, call) => serving.operator.apply(resource, { ...call, isRepeat }));
  const after = await changeRun(serving, held, (kept) => {
    if (got.kind === "started") return { ...kept, doubt: "", start: { ...kept.start, handle: got.handle } };
    // A refused retry says nothing about the attempt before it.
    if (got.kind !== "refused" || isRepeat) return { ...kept, doubt: words(got.says) };
    return withRun(kept, { runtime: "failed", says: `It did not start: ${words(got.says)}` });
  });
  if (after !== null && got.kind === "started") await observe(serving, after, got.handle);
}

async function observe(serving: Serving, seen: Kept, handle: Handle): Promise<Kept | null> {
  const got = await called(serving, seen, (resource, call) => serving.operator.query(resource, handle, call));
  const step = (kept: Kept) =>
    got.kind === "observed" ? withRun(kept, runOf(got)) : { ...kept, doubt: words(got.says) };
  return (await changeRun(serving, seen, step)) ?? changedNothing(serving, seen);
}

async function changedNothing({ shelf }: Serving, seen: Kept): Promise<Kept | null> {
  const now = await shelf.read(seen);
  return now.run?.key === seen.run?.key ? now : null;
}

async function end(serving: Serving, seen: Kept, handle: Handle): Promise<void> {
  const got = await called(serving, seen, (resource, call) => serving.operator.remove(resource, handle, call));
  if (got.kind === "unknown") await changeRun(serving, seen, (kept) => ({ ...kept, doubt: words(got.says) }));
  else await observe(serving, seen, handle);
  if (got.kind !== "refused") return;
  await changeRun(serving, seen, (kept) => {
    if (kept.generation !== seen.generation) return null;
    const refused = `the platform did not stop the run: ${words(got.says)}`;
    const commands = kept.commands.map((one) => (one.key === kept.generation ? { ...one, refused } : one));
    return { ...kept, status: "active", commands };
  });
}

/** Changes the run only while it is the same one and still in progress, so a late answer changes nothing. */
function changeRun({ shelf }: Serving, seen: Kept, step: (kept: Kept) => Kept | null): Promise<Kept | null> {
  return shelf.change(seen, (kept) => {
    const next = kept.run?.key === seen.run?.key && needsWork(kept) ? step(kept) : null;
    return JSON.stringify(next) === JSON.stringify(kept) ? null : next;
  });
}

/** A function that throws, or ignores its deadline, counts as `unknown`. */
async function called<T>(
  { clock }: Serving,
  { workspace, name, resource, run, start: { startedAt } }: Kept,
  call: (resource: Resource, call: Call) => Promise<T>,
): Promise<T | Unknown> {
  const over = new AbortController();
  const late = clock
    .wait(callMs, over.signal)
    .then((): Unknown => ({ kind: "unknown", says: `no answer within ${callMs / 1_000} s` }));
  try {
    const about = { key: run?.key ?? "", startedAt, signal: over.signal };
    return await Promise.race([call({ workspace, name, spec: resource?.spec ?? {} }, about), late]);
  } catch (error) {
    return { kind: "unknown", says: error instanceof Error ? error.message : String(error) };
  } finally {
    over.abort();
  }
}

const words = (text: string): string => oneLine(text, 500);

function runOf({ runtime, says = "", metadata = {} }: Observed): Partial<Run> {
  const shown = Object.entries(metadata).slice(0, 20);
  return { runtime, says: words(says), metadata: Object.fromEntries(shown.map((pair) => pair.map(words))) };
}

const withRun = (kept: Kept, run: Partial<Run>): Kept =>
  settled({ ...kept, doubt: "", run: kept.run === null ? null : { ...kept.run, ...run } });

function gaveUp(kept: Kept): Kept {
  const says = `${mostAttempts} attempts to start it had no clear outcome (${kept.doubt || "the operator was interrupted"})`;
  return withRun(kept, { runtime: "unknown", says });
}
