// Advances one run by a step: starts it, polls it or ends it. The only caller of an operator's three functions.

import type { Clock } from "../core/ports/clock.ts";
import { errorMessage } from "../core/text/error-message.ts";
import { oneLine } from "../core/text/one-line.ts";
import { markSettled } from "./accept.ts";
import type { Call, Handle, Observed, Operator, Resource, Unknown } from "./operator.ts";
import { isUnderWay, type Run } from "./protocol.ts";
import type { ResourceStore, StoredResource } from "./resource-store.ts";

export interface ServeContext {
  readonly operator: Operator;
  readonly shelf: ResourceStore;
  readonly clock: Clock;
}

const callMs = 30_000;
/** How long an attempt holds a run. A call lasts at most its deadline here, and as long again at the platform. */
export const attemptHoldMs = 2 * callMs;
export const maxAttempts = 5;

export const needsWork = ({ status, run }: StoredResource): boolean =>
  status !== "deleted" && run !== null && isUnderWay(run.runtime);

export async function advance(context: ServeContext, stored: StoredResource): Promise<void> {
  if (!needsWork(stored)) return;
  const { handle } = stored.start;
  if (handle === null) return start(context, stored);
  // Polls first: a platform may refuse to cancel a run that has ended.
  const current = await observe(context, stored, handle);
  if (current !== null && needsWork(current) && current.status !== "active") await end(context, current, handle);
}

async function start(context: ServeContext, snapshot: StoredResource): Promise<void> {
  const now = context.clock.now();
  const claimed = await changeRun(context, snapshot, (stored) => {
    const { handle, heldUntil, attempts, startedAt } = stored.start;
    if (handle !== null || heldUntil > now) return null;
    if (attempts >= maxAttempts) return markGivenUp(stored);
    return {
      ...stored,
      start: { handle, attempts: attempts + 1, startedAt: startedAt || now, heldUntil: now + attemptHoldMs },
    };
  });
  if (claimed === null || !needsWork(claimed)) return;
  const isRepeat = claimed.start.attempts > 1;
  // A process that stalled here may have lost the run to another one.
  if (context.clock.now() + callMs > claimed.start.heldUntil) return;
  const result = await callOperator(context, claimed, (resource, call) =>
    context.operator.apply(resource, { ...call, isRepeat }),
  );
  const updated = await changeRun(context, claimed, (stored) => {
    if (result.kind === "started") return { ...stored, doubt: "", start: { ...stored.start, handle: result.handle } };
    // A refused retry does not show whether the attempt before it started.
    if (result.kind !== "refused" || isRepeat) return { ...stored, doubt: shortText(result.says) };
    return withRun(stored, { runtime: "failed", says: `It did not start: ${shortText(result.says)}` });
  });
  if (updated !== null && result.kind === "started") await observe(context, updated, result.handle);
}

async function observe(
  context: ServeContext,
  snapshot: StoredResource,
  handle: Handle,
): Promise<StoredResource | null> {
  const result = await callOperator(context, snapshot, (resource, call) =>
    context.operator.query(resource, handle, call),
  );
  const step = (stored: StoredResource) =>
    result.kind === "observed" ? withRun(stored, toRunUpdate(result)) : { ...stored, doubt: shortText(result.says) };
  return (await changeRun(context, snapshot, step)) ?? readIfSameRun(context, snapshot);
}

async function readIfSameRun({ shelf }: ServeContext, snapshot: StoredResource): Promise<StoredResource | null> {
  const current = await shelf.read(snapshot);
  return current.run?.key === snapshot.run?.key ? current : null;
}

async function end(context: ServeContext, snapshot: StoredResource, handle: Handle): Promise<void> {
  const result = await callOperator(context, snapshot, (resource, call) =>
    context.operator.remove(resource, handle, call),
  );
  if (result.kind === "unknown")
    await changeRun(context, snapshot, (stored) => ({ ...stored, doubt: shortText(result.says) }));
  else await observe(context, snapshot, handle);
  if (result.kind !== "refused") return;
  await changeRun(context, snapshot, (stored) => {
    if (stored.generation !== snapshot.generation) return null;
    const refused = `the platform did not stop the run: ${shortText(result.says)}`;
    const commands = stored.commands.map((command) =>
      command.key === stored.generation ? { ...command, refused } : command,
    );
    return { ...stored, status: "active", commands };
  });
}

/** Changes the run only while it is the same one and still in progress, so a late answer changes nothing. */
function changeRun(
  { shelf }: ServeContext,
  snapshot: StoredResource,
  step: (stored: StoredResource) => StoredResource | null,
): Promise<StoredResource | null> {
  return shelf.change(snapshot, (stored) => {
    const next = stored.run?.key === snapshot.run?.key && needsWork(stored) ? step(stored) : null;
    return JSON.stringify(next) === JSON.stringify(stored) ? null : next;
  });
}

/** A function that throws, or ignores its deadline, counts as `unknown`. */
async function callOperator<T>(
  { clock }: ServeContext,
  { workspace, name, resource, run, start: { startedAt } }: StoredResource,
  call: (resource: Resource, call: Call) => Promise<T>,
): Promise<T | Unknown> {
  const finished = new AbortController();
  const timeout = clock
    .wait(callMs, finished.signal)
    .then((): Unknown => ({ kind: "unknown", says: `no answer within ${callMs / 1_000} s` }));
  try {
    const callInfo = { key: run?.key ?? "", startedAt, signal: finished.signal };
    return await Promise.race([call({ workspace, name, spec: resource?.spec ?? {} }, callInfo), timeout]);
  } catch (error) {
    return { kind: "unknown", says: errorMessage(error) };
  } finally {
    finished.abort();
  }
}

const shortText = (text: string): string => oneLine(text, 500);

function toRunUpdate({ runtime, says = "", metadata = {} }: Observed): Partial<Run> {
  const shown = Object.entries(metadata).slice(0, 20);
  return { runtime, says: shortText(says), metadata: Object.fromEntries(shown.map((pair) => pair.map(shortText))) };
}

const withRun = (stored: StoredResource, run: Partial<Run>): StoredResource =>
  markSettled({ ...stored, doubt: "", run: stored.run === null ? null : { ...stored.run, ...run } });

function markGivenUp(stored: StoredResource): StoredResource {
  const message = `${maxAttempts} attempts to start it had no clear outcome (${stored.doubt || "the operator was interrupted"})`;
  return withRun(stored, { runtime: "unknown", says: message });
}
