// Polls an operator until a command has finished.
// A stored command is not a finished one, and an outcome that can't be seen is not confirmed.

import { poll } from "../../core/async/poll.ts";
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import type { Effect } from "../../core/ports/effects.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { oneLine } from "../../core/text/one-line.ts";
import { hourMs } from "../../core/time/duration.ts";
import { type Command, commandLifeMs, isUnderWay, type Run, type State } from "../../operator-kit/protocol.ts";
import { resourceCommand } from "./params.ts";
import { type changeRegistry, resourceId } from "./registry.ts";

export const watchTimeoutMs = 6 * hourMs;
/** By then a command that has not arrived has expired. */
export const silentForMs = commandLifeMs + 60_000;
const intervalMs = { firstMs: 100, maxMs: 10_000 };

type SentCommand = Omit<Command, "expiresAt">;
type PollResult = GoalOutcome | { readonly kind: "going" | "silent"; readonly message: string };

interface WatchOptions {
  readonly state: () => Promise<State | Refusal>;
  /** Frees the resource's name in the registry. */
  readonly release: () => ReturnType<typeof changeRegistry>;
}

export function watchCommand(command: SentCommand, { state, release }: WatchOptions): NonNullable<Effect["follow"]> {
  async function pollOnce(): Promise<PollResult> {
    const current = await state();
    if (isRefusal(current)) return { kind: "silent", message: current.message };
    const result = commandStatus(command, current);
    const isGone = current.status === "deleted" && (result.kind === "reached" || result.kind === "failed");
    const freed = isGone ? await release() : null;
    if (freed === null || (!isRefusal(freed) && freed.kind === "written")) return result;
    return { kind: "silent", message: `${result.message} Its name is still in the registry.` };
  }
  return async (signal, progress, { clock }) => {
    let last = "The operator was not asked.";
    let lastAnswerAt = clock.now();
    const unconfirmed = (): GoalOutcome => ({
      kind: "aborted",
      message: `${last} Its state: \`/ops ${resourceCommand("get", command)}\``,
    });
    const outcome = await poll<GoalOutcome>({ clock, signal, intervalMs }, async () => {
      const { kind, message } = await pollOnce();
      if (kind !== "going" && kind !== "silent") return { kind, message };
      if (kind === "going") lastAnswerAt = clock.now();
      if (message !== last) progress({ done: 0, total: 1, message });
      last = message;
      return clock.now() - lastAnswerAt > silentForMs ? unconfirmed() : null;
    });
    return outcome ?? unconfirmed();
  };
}

function commandStatus(command: SentCommand, { commands, status, run, doubt, generation }: State): PollResult {
  const id = resourceId(command);
  const { action, key } = command;
  const received = commands.find((entry) => entry.key === key);
  if (received === undefined)
    return { kind: "silent", message: `The operator ${command.operator} has not received the command.` };
  if (received.refused !== null)
    return { kind: "failed", message: `The operator refused it: ${sentence(received.refused)}` };
  if (action === "delete" && status === "deleted") return { kind: "reached", message: `${id} is deleted.` };
  const isOwnRun = action === "apply" || action === "rerun" ? run?.key === key : generation === key;
  if (run === null || !isOwnRun || (status === "deleted" && isUnderWay(run.runtime)))
    return { kind: "aborted", message: `${id} was changed by another command before this one's end was seen.` };
  if (doubt !== "")
    return { kind: "silent", message: `${id} was last seen ${run.runtime}. Now unclear: ${sentence(doubt)}` };
  if (isUnderWay(run.runtime) || action === "delete")
    return { kind: "going", message: `${id} is ${run.runtime}.${formatRunDetails(run)}` };
  if (run.runtime === "unknown")
    return { kind: "aborted", message: `The run of ${id} may have started.${formatRunDetails(run)}` };
  const expected = action === "stop" ? "stopped" : "succeeded";
  const ended = action === "stop" && run.runtime !== expected ? "ended before it was stopped" : "ended";
  return {
    kind: run.runtime === expected ? "reached" : "failed",
    message: `The run of ${id} ${ended}: ${run.runtime}.${formatRunDetails(run)}`,
  };
}

const sentence = (text: string): string => `${oneLine(text, 400).replace(/\.$/, "")}.`;

/** The run's metadata goes with its end to the card and the audit log. */
function formatRunDetails({ says, metadata }: Run): string {
  const pairs = Object.entries(metadata).map(([key, value]) => `${key}: ${value}`);
  return `${says === "" ? "" : ` ${sentence(says)}`}${pairs.length === 0 ? "" : ` (${oneLine(pairs.join(", "), 600)})`}`;
}
