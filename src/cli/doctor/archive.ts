// Checks that the retention archive exists and is writable. It is never created, so a missing mount is noticed.
import { existsSync } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { type Check, fail, ok } from "./finding.ts";
import { isWritable } from "./store.ts";

const topic = "archive";

export const checkArchive: Check = async ({ config }) => {
  const directory = config.retention?.archive ?? null;
  if (directory === null) return [];
  const fix = "Create or mount it, and make the bot's user its owner. Until then nothing is pruned.";
  if (!existsSync(directory)) return [fail(topic, `${directory} (retention.archive) does not exist.`, fix)];
  if (!isWritable(directory)) return [fail(topic, `${directory} (retention.archive) is not writable.`, fix)];
  const exposed = await readableByOthers(directory);
  if (exposed.length > 0)
    return [
      fail(
        topic,
        `${exposed.length} files in ${directory} are readable by other users, such as ${exposed[0]}. They contain plans and reasons.`,
        `chmod 600 ${join(directory, "*.jsonl")}`,
      ),
    ];
  return [ok(topic, `${directory} is writable.`)];
};

/** Earlier versions wrote files that other users can read. */
async function readableByOthers(directory: string): Promise<readonly string[]> {
  const files = (await readdir(directory)).filter((name) => name.endsWith(".jsonl"));
  const modes = await Promise.all(files.map(async (name) => (await stat(join(directory, name))).mode));
  return files.filter((_, index) => ((modes[index] ?? 0) & 0o077) !== 0);
}
