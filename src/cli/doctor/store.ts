// Checks that the data directory is private, writable, has free space and is not held by another process.
import { accessSync, constants, existsSync, statfsSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { isInUse } from "../../store/offline.ts";
import { type Check, type CheckContext, type Finding, fail, ok, warn } from "./finding.ts";

const mib = 1024 * 1024;
/** The store refuses to write with less free space than this (src/store/open.ts). */
const minFreeBytes = 64 * mib;
const lowFreeBytes = 1024 * mib;

export const checkStore: Check = async (context) => {
  const directory = resolve(context.config.dataDirectory);
  const topic = "data directory";
  if (!existsSync(directory)) return [checkCreatable(directory)];
  if (!statSync(directory).isDirectory())
    return [fail(topic, `${directory} is not a directory.`, "Set dataDirectory to a directory.")];
  if (!isWritable(directory))
    return [
      fail(
        topic,
        `${directory} is not writable.`,
        `Run this command as the bot's user, or chown the directory to that user.`,
      ),
    ];
  return [checkMode(context, directory), checkSpace(directory), checkUse(context, directory)];
};

export function isWritable(directory: string): boolean {
  try {
    accessSync(directory, constants.W_OK | constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

function checkCreatable(directory: string): Finding {
  const topic = "data directory";
  let parent = dirname(directory);
  while (!existsSync(parent)) parent = dirname(parent);
  if (isWritable(parent)) return ok(topic, `${directory} does not exist yet: the first start creates it.`);
  return fail(
    topic,
    `${directory} does not exist, and ${parent} is not writable.`,
    "Create the directory and make the bot's user its owner, or set dataDirectory to another one.",
  );
}

function checkMode({ env }: CheckContext, directory: string): Finding {
  const topic = "data directory mode";
  const mode = statSync(directory).mode & 0o777;
  if ((mode & 0o077) === 0) return ok(topic, `Only the bot's user can open ${directory} (mode ${mode.toString(8)}).`);
  if (env.KUBERNETES_SERVICE_HOST) return checkVolumeFiles(topic, directory);
  return fail(topic, `Other users can open ${directory} (mode ${mode.toString(8)}).`, `chmod 700 ${directory}`);
}

const privateEntries = ["keys", "store.db", "store.db-wal", "store.db-shm", "changes", "control.sock"];

/** The platform owns a volume's root and sets its mode. With `fsGroup`, the kubelet also opens each file to the pod's group. */
function checkVolumeFiles(topic: string, directory: string): Finding {
  const groups = process.getgroups?.() ?? [];
  for (const path of privateEntries.map((name) => join(directory, name))) {
    // The kubelet opens the folder of a mounted Secret to all. The check of the keys looks at its files.
    if (existsSync(join(path, "..data"))) continue;
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined || (stats.mode & (groups.includes(stats.gid) ? 0o007 : 0o077)) === 0) continue;
    // The image has no chmod.
    const fix = `In the pod: node -e 'fs.chmodSync(${JSON.stringify(path)}, ${stats.isDirectory() ? "0o700" : "0o600"})'`;
    return fail(topic, `Other users can open ${path} (mode ${(stats.mode & 0o777).toString(8)}).`, fix);
  }
  return ok(topic, `Only the pod's user and groups can open the store and the keys in ${directory}.`);
}

function checkSpace(directory: string): Finding {
  const topic = "free space";
  const { bavail, bsize } = statfsSync(directory);
  const free = bavail * bsize;
  const message = `${Math.floor(free / mib)} MiB free under ${directory}.`;
  if (free < minFreeBytes)
    return fail(topic, message, `Free some space: below ${minFreeBytes / mib} MiB the bot refuses all changes.`);
  if (free < lowFreeBytes) return warn(topic, message, "Free some space soon: the audit log grows.");
  return ok(topic, message);
}

function checkUse({ bot }: CheckContext, directory: string): Finding {
  const topic = "store";
  if (bot !== null) {
    const { version, records, backlog } = bot.status;
    return ok(
      topic,
      `The bot is running: version ${version}, ${records} audit log entries, ${backlog.count} messages waiting for Slack.`,
    );
  }
  if (!isInUse(directory)) return ok(topic, "The bot is not running.");
  return fail(
    topic,
    "A process has the store open but does not answer.",
    `Find it with fuser ${directory}/store.db, check its log, and stop it before you start another bot.`,
  );
}
