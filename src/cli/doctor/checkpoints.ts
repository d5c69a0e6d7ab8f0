// Checks that the checkpoint directory is writable and separate from the data directory.
import { existsSync, realpathSync, statSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { type Check, type Finding, fail, ok, warn } from "./finding.ts";
import { isWritable } from "./store.ts";

const what = "checkpoint directory";

export const checkCheckpoints: Check = async ({ config }) => {
  const outside = real(config.audit.checkpoints);
  const data = real(config.dataDirectory);
  const way = relative(data, outside);
  if (way === "" || (!way.startsWith("..") && !way.startsWith("/")))
    return [
      fail(
        what,
        `${outside} is inside the data directory ${data}.`,
        "Set audit.checkpoints to a directory outside of it, best on another machine, so that nobody can change both.",
      ),
    ];
  const there = nearestExisting(outside);
  if (!isWritable(there))
    return [
      fail(
        what,
        `${there} is not writable.`,
        "Make the bot's user its owner, or set audit.checkpoints to another directory.",
      ),
    ];
  return [sameDisk(data, there, outside)];
};

function sameDisk(data: string, there: string, outside: string): Finding {
  if (existsSync(data) && statSync(data).dev === statSync(there).dev)
    return warn(
      what,
      `${outside} is on the same file system as the data directory.`,
      "It works, but both are lost with this disk. Better: a mount from another machine.",
    );
  return ok(what, `${outside} is writable, and outside of the data directory.`);
}

/** With links resolved as far as the path exists. */
function real(path: string): string {
  const whole = resolve(path);
  const there = nearestExisting(whole);
  return resolve(realpathSync(there), relative(there, whole));
}

function nearestExisting(path: string): string {
  let there = resolve(path);
  while (!existsSync(there)) there = dirname(there);
  return there;
}
