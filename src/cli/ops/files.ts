// Reads the files, folders and standard input that a line names, within a limit.

import { execFile } from "node:child_process";
import { createReadStream } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { extname, join } from "node:path";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { decodeText } from "../../core/text/decode-text.ts";
import type { Terminal } from "./terminal.ts";

export interface Source {
  readonly name: string;
  readonly text: string;
}

/** The highest `limits.manifestBytes` that a bot can have. */
export const maxBytes = 50_000_000;

export const refuseTooLarge = (name: string, limit = maxBytes): Refusal =>
  refuse("manifest-too-large", `${name} has more than ${limit} bytes.`, "Send less in one request.");

export async function readBytes(path: string, terminal: Terminal, limit = maxBytes): Promise<Buffer | Refusal> {
  if (/^[a-z][a-z\d+.-]+:\/\//i.test(path))
    return refuse(
      "unreadable-file",
      "countersign ops fetches no URL.",
      "Download the file, read it, and name it with -f.",
    );

  const chunks: Uint8Array[] = [];
  let size = 0;
  try {
    if (path !== "-" && (await stat(path)).size > limit) return refuseTooLarge(path, limit);
    for await (const chunk of path === "-" ? terminal.stdin() : createReadStream(path)) {
      size += chunk.length;
      if (size > limit) return refuseTooLarge(nameOf(path), limit);
      chunks.push(chunk);
    }
  } catch (error) {
    return refuseUnreadable(path, error);
  }
  return Buffer.concat(chunks);
}

const nameOf = (path: string): string => (path === "-" ? "The standard input" : path);

function refuseUnreadable(path: string, error: unknown): Refusal {
  const { code } = error as NodeJS.ErrnoException;
  if (code === "ENOENT") return refuse("unreadable-file", `${nameOf(path)} does not exist.`, "Check its name.");
  return refuse("unreadable-file", `${nameOf(path)} can't be read (${code}).`, "Check its name and its mode.");
}

export async function readSource(path: string, terminal: Terminal): Promise<Source | Refusal> {
  const bytes = await readBytes(path, terminal);
  return isRefusal(bytes) ? bytes : decode(nameOf(path), bytes);
}

function decode(name: string, bytes: Uint8Array): Source | Refusal {
  const text = decodeText(bytes);
  return typeof text === "string" ? { name, text } : refuse("unreadable-file", `${name} ${text.message}.`, text.hint);
}

/** Source: cli-runtime pkg/resource, FileExtensions. A file that is named itself may have any. */
const extensions = [".json", ".yaml", ".yml"];

/** Returns a folder's manifests in kubectl's order, or else the path itself. */
export async function listManifests(path: string, depth: "flat" | "recursive"): Promise<readonly string[] | Refusal> {
  const isFolder = path !== "-" && (await stat(path).catch(() => null))?.isDirectory();
  if (!isFolder) return [path];

  const entries = await readdir(path, { withFileTypes: true }).catch((error: unknown) => refuseUnreadable(path, error));
  if (isRefusal(entries)) return entries;

  const found: string[] = [];
  for (const entry of entries.toSorted((a, b) => Buffer.compare(Buffer.from(a.name), Buffer.from(b.name)))) {
    const child = join(path, entry.name);
    if (!entry.isDirectory() && extensions.includes(extname(child))) found.push(child);
    if (!entry.isDirectory() || depth === "flat") continue;

    const below = await listManifests(child, depth);
    if (isRefusal(below)) return below;
    found.push(...below);
  }
  return found;
}

/** No shell is involved, and the folder can't pass for a flag. */
export function renderKustomization(folder: string, { env }: Terminal): Promise<Source | Refusal> {
  const name = `kubectl kustomize ${folder}`;
  return new Promise((resolve) => {
    execFile(
      "kubectl",
      ["kustomize", "--", folder],
      { env, encoding: "buffer", maxBuffer: maxBytes },
      (error, out, err) => {
        if (error === null) return resolve(decode(name, out));
        if (error.code === "ERR_CHILD_PROCESS_STDIO_MAXBUFFER") return resolve(refuseTooLarge(name));

        const why = error.code === "ENOENT" ? "kubectl is not on the PATH" : err.toString().trim();
        resolve(
          refuse(
            "unreadable-file",
            `${name} failed: ${why}`,
            "Or render it yourself, and pipe it to: countersign ops apply -f -",
          ),
        );
      },
    );
  });
}
