// Reads the runbook YAML files from the directory that `runbooksFrom` names.

import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import type { RunbookFile, RunbookFiles } from "../config/runbook-files.ts";
import { mebibyte, readLimited } from "../core/files/read-limited.ts";
import { errorMessage } from "../core/text/error-message.ts";

/** Parsing YAML takes about 60 times the file's size in memory. */
const maxFileBytes = mebibyte;
const maxTotalBytes = 4 * mebibyte;

export function runbookFilesBeside(configFile: string): RunbookFiles {
  return (path) => {
    const directory = isAbsolute(path) ? path : join(dirname(configFile), path);
    try {
      return readRunbookFiles(directory);
    } catch (error) {
      return `Can't read the runbooks in ${directory}: ${errorMessage(error)}.`;
    }
  };
}

/** git-sync and the kubelet (`..data`) publish a version by switching a link. Resolving it once gives files of one version. */
function readRunbookFiles(directory: string): readonly RunbookFile[] {
  const mounted = join(directory, "..data");
  const version = realpathSync(existsSync(mounted) ? mounted : directory);
  const names = readdirSync(version).filter((name) => /^[^.].*\.ya?ml$/i.test(name));
  let totalBytes = 0;
  return names.sort().map((name) => {
    const file = join(version, name);
    // Reading a pipe or a device might never end.
    if (!statSync(file).isFile()) throw new Error(`${name} is not a regular file`);
    const bytes = readLimited(file, maxFileBytes);
    totalBytes += bytes.length;
    if (totalBytes > maxTotalBytes) throw new Error(`the files are larger than ${maxTotalBytes / mebibyte} MiB in all`);
    return { name: join(directory, name), bytes };
  });
}
