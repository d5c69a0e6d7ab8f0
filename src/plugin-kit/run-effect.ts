// Takes a plugin's change through the executor's steps: check, send once, look up a lost answer, and read back.
import { poll } from "../core/async/poll.ts";
import type { JsonObject } from "../core/json/json.ts";
import type { Clock } from "../core/ports/clock.ts";
import type { Effect } from "../core/ports/effects.ts";
import { isRefusal } from "../core/refusal.ts";
import { systemClock } from "../core/time/system-clock.ts";
import { writeDeadlineMs } from "../dispatch/execute/context.ts";
import type { CommandResult } from "./types.ts";

export type Ending = Omit<CommandResult, "calls">;

/** A plan may allow days, and each look is a real call. */
const maxReadBackMs = 600_000;

export async function runEffect(effect: Effect, verifyWithinMs: number): Promise<Ending> {
  const before = await effect.readState();
  if (isRefusal(before)) return { outcome: "failed", text: before.message };
  if (before !== "undone") return { outcome: "failed", text: 'Before the change, `check` did not say "pending".' };
  const sent = await effect.send(writeDeadlineMs, systemClock.now());
  if (sent.kind === "refused") return { outcome: "failed", text: sent.refusal.message };
  if (sent.kind === "unknown" && (await effect.readState()) !== "done") return { outcome: "unknown", text: sent.says };
  const learned = sent.kind === "done" ? sent.learned : undefined;
  return readBack(effect, Math.min(verifyWithinMs, maxReadBackMs), learned);
}

async function readBack(effect: Effect, withinMs: number, learned: JsonObject | undefined): Promise<Ending> {
  const { clock, signal } = skippingClock(withinMs);
  if (effect.follow !== undefined) {
    const { kind, message } = await effect.follow(signal, () => {}, { answer: "", learned, clock });
    if (kind === "reached") return { outcome: "done", text: message };
    return { outcome: kind === "failed" ? kind : "unknown", text: message };
  }
  const found = await poll<Ending>({ clock, signal, intervalMs: 1_000 }, async () =>
    (await effect.readState()) === "done" ? { outcome: "done", text: "The change was read back." } : null,
  );
  return found ?? { outcome: "unknown", text: 'After the change, `check` never said "done".' };
}

/** Waits take no time. The signal aborts once they add up to the limit. */
function skippingClock(limitMs: number): { readonly clock: Clock; readonly signal: AbortSignal } {
  const timeout = new AbortController();
  let waitedMs = 0;
  const wait = async (ms: number): Promise<void> => {
    waitedMs += ms;
    if (waitedMs >= limitMs) timeout.abort();
  };
  return { clock: { now: () => systemClock.now() + waitedMs, wait }, signal: timeout.signal };
}
