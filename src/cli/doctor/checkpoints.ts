// Checks that the checkpoint directory is writable and separate from the data directory.
import { existsSync } from "node:fs";
import { isInside, isSameFileSystem, nearestExisting, resolveLinks } from "../../core/files/paths.ts";
import { type Check, type Finding, fail, ok, warn } from "./finding.ts";
import { isWritable } from "./store.ts";

const topic = "checkpoint directory";

export const checkCheckpoints: Check = async ({ config }) => {
  const checkpoints = resolveLinks(config.audit.checkpoints);
  const data = resolveLinks(config.dataDirectory);
  if (isInside(checkpoints, data))
    return [
      fail(
        topic,
        `${checkpoints} is inside the data directory ${data}.`,
        "Set audit.checkpoints to a directory outside of it, best on another machine, so that nobody can change both.",
      ),
    ];
  const existing = nearestExisting(checkpoints);
  if (!isWritable(existing))
    return [
      fail(
        topic,
        `${existing} is not writable.`,
        "Make the bot's user its owner, or set audit.checkpoints to another directory.",
      ),
    ];
  return [checkSameDisk(data, existing, checkpoints)];
};

function checkSameDisk(data: string, existing: string, checkpoints: string): Finding {
  if (existsSync(data) && isSameFileSystem(data, existing))
    return warn(
      topic,
      `${checkpoints} is on the same file system as the data directory.`,
      "It works, but both are lost with this disk. Better: a mount from another machine.",
    );
  return ok(topic, `${checkpoints} is writable, and outside of the data directory.`);
}
