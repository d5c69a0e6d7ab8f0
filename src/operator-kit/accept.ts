// Decides whether an operator accepts a command, and computes the resource's next state. Pure.
import { type Kept, noStart } from "./kept.ts";
import { type Command, isUnderWay } from "./protocol.ts";

/** The history only reports outcomes to the bot. The generation is what keeps an old command from running again. */
const mostCommands = 50;

/** null for a command that was seen before. */
export function afterCommand(kept: Kept, command: Command, now: number): Kept | null {
  const { key } = command;
  if (kept.generation === key || kept.commands.some((one) => one.key === key)) return null;
  const refused = whyNot(kept, command, now);
  const commands = [...kept.commands, { key, refused }].slice(-mostCommands);
  return refused === null ? { ...carriedOut(kept, command), generation: key, commands } : { ...kept, commands };
}

function whyNot({ generation, status, run, start }: Kept, command: Command, now: number): string | null {
  const { action, force } = command;
  if (now > command.expiresAt) return "the command expired before the operator received it";
  if (command.after !== generation) return "the resource changed after the command was approved";
  if (action !== "apply" && status === "deleted") return "there is no such resource";
  const isRunning = status !== "deleted" && run !== null && isUnderWay(run.runtime);
  if (action === "apply" || action === "rerun") return isRunning ? "its last run has not ended" : null;
  if (action === "stop" && !isRunning) return "its run has already ended";
  return isRunning && start.handle === null && force !== true ? "its run is still starting" : null;
}

function carriedOut(kept: Kept, { action, key, resource, force }: Command): Kept {
  if (action === "stop") return { ...kept, status: "stopping" };
  if (action === "delete") return force === true ? forgotten(kept) : settled({ ...kept, status: "deleting" });
  return {
    ...{ ...kept, status: "active", doubt: "", start: noStart },
    resource: action === "apply" ? (resource ?? null) : kept.resource,
    run: { key, runtime: "pending", says: "", metadata: {} },
  };
}

/** A stop or a delete ends when the run has ended. */
export function settled(kept: Kept): Kept {
  if (kept.run !== null && isUnderWay(kept.run.runtime)) return kept;
  if (kept.status === "deleting") return forgotten(kept);
  return kept.status === "stopping" ? { ...kept, status: "active" } : kept;
}

const forgotten = (kept: Kept): Kept => ({ ...kept, status: "deleted", resource: null, doubt: "", start: noStart });
