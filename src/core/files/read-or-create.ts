// Reads a file, or creates it atomically if it is missing, safely across processes.
import {
  closeSync,
  fsyncSync,
  linkSync,
  mkdirSync,
  openSync,
  readFileSync,
  unlinkSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { dirname } from "node:path";

export interface NewFileOptions {
  readonly mode: number;
  /** Called if the file is missing. */
  readonly make: () => string;
}

/**
 * Returns the file's content. A missing file is created, with its folder (mode 0700). If processes race, all read the
 * first one's file. A killed process leaves at most a draft file, which nobody reads.
 */
export function readOrCreateFile(file: string, { mode, make }: NewFileOptions): string {
  const existing = readIfExists(file);
  if (existing !== null) return existing;
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const text = make();
  const draft = writeDraft(file, { text, mode });
  try {
    linkSync(draft, file);
  } catch (error) {
    const code = errorCode(error);
    if (code !== undefined && noHardLinkCodes.has(code)) writeIfAbsent(file, { text, mode });
    else if (code !== "EEXIST") throw error;
  } finally {
    unlinkSync(draft);
  }
  syncFolder(dirname(file));
  return readFileSync(file, "utf8");
}

/**
 * The error codes of file systems without hard links, such as network shares. There the first process writes the file
 * in place.
 */
const noHardLinkCodes = new Set(["EPERM", "ENOTSUP", "EOPNOTSUPP", "ENOSYS", "EMLINK"]);

function readIfExists(file: string): string | null {
  try {
    return readFileSync(file, "utf8");
  } catch (error) {
    if (errorCode(error) === "ENOENT") return null;
    throw error;
  }
}

function writeIfAbsent(file: string, { text, mode }: { readonly text: string; readonly mode: number }): void {
  try {
    writeFileSync(file, text, { mode, flag: "wx", flush: true });
  } catch (error) {
    if (errorCode(error) !== "EEXIST") throw error;
  }
}

/** Writes a draft that only this process uses. It skips the names of drafts that killed processes left. */
function writeDraft(file: string, { text, mode }: { readonly text: string; readonly mode: number }): string {
  for (let number = 0; ; number += 1) {
    const draft = `${file}.${number}.draft`;
    let handle: number;
    try {
      handle = openSync(draft, "wx", mode);
    } catch (error) {
      if (errorCode(error) === "EEXIST") continue;
      throw error;
    }
    try {
      writeSync(handle, text);
      fsyncSync(handle);
    } finally {
      closeSync(handle);
    }
    return draft;
  }
}

function syncFolder(folder: string): void {
  const handle = openSync(folder, "r");
  try {
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

const errorCode = (error: unknown): string | undefined => (error as NodeJS.ErrnoException).code;
