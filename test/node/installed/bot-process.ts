// Finds the process of the installed bot.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";

/** The node has a process namespace of its own, in which the bot is the only such process. */
export function findBotProcess(): number {
  const isBot = (file: string) => /^[^\0]*node\0.*cli\.js\0start\0/.test(readCommandLine(file));
  const found = globSync("/proc/[0-9]*/cmdline").filter(isBot);
  assert.equal(found.length, 1);
  return Number(found[0].split("/")[2]);
}

function readCommandLine(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    // The process has ended since it was listed.
    return "";
  }
}
