// Decides whether an operator accepts a command, and computes the resource's next state.

import { type Command, isUnderWay } from "./protocol.ts";
import { noStart, type StoredResource } from "./resource-store.ts";

/** The history only reports outcomes to the bot. The generation is what keeps an old command from running again. */
const maxCommands = 50;

/** Returns null for a command that was seen before. */
export function acceptCommand(stored: StoredResource, command: Command, now: number): StoredResource | null {
  const { key } = command;
  if (stored.generation === key || stored.commands.some((earlier) => earlier.key === key)) return null;
  const refused = checkCommand(stored, command, now);
  const commands = [...stored.commands, { key, refused }].slice(-maxCommands);
  return refused === null ? { ...applyCommand(stored, command), generation: key, commands } : { ...stored, commands };
}

function checkCommand(
  { generation, status, run, start }: StoredResource,
  command: Command,
  now: number,
): string | null {
  const { action, force } = command;
  if (now > command.expiresAt) return "the command expired before the operator received it";
  if (command.after !== generation) return "the resource changed after the command was approved";
  if (action !== "apply" && status === "deleted") return "there is no such resource";
  const isRunning = status !== "deleted" && run !== null && isUnderWay(run.runtime);
  if (action === "apply" || action === "rerun") return isRunning ? "its last run has not ended" : null;
  if (action === "stop" && !isRunning) return "its run has already ended";
  return isRunning && start.handle === null && force !== true ? "its run is still starting" : null;
}

function applyCommand(stored: StoredResource, { action, key, resource, force }: Command): StoredResource {
  if (action === "stop") return { ...stored, status: "stopping" };
  if (action === "delete")
    return force === true ? markForgotten(stored) : markSettled({ ...stored, status: "deleting" });
  return {
    ...stored,
    status: "active",
    doubt: "",
    start: noStart,
    resource: action === "apply" ? (resource ?? null) : stored.resource,
    run: { key, runtime: "pending", says: "", metadata: {} },
  };
}

/** A stop or a delete ends when the run has ended. */
export function markSettled(stored: StoredResource): StoredResource {
  if (stored.run !== null && isUnderWay(stored.run.runtime)) return stored;
  if (stored.status === "deleting") return markForgotten(stored);
  return stored.status === "stopping" ? { ...stored, status: "active" } : stored;
}

const markForgotten = (stored: StoredResource): StoredResource => ({
  ...stored,
  status: "deleted",
  resource: null,
  doubt: "",
  start: noStart,
});
