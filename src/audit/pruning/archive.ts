// Writes the records and requests that will be pruned to the archive, and flushes them before the pruning is logged.
// The bot does not rely on `audit export --to`, because it would have to trust a file from another process.
import { hash } from "node:crypto";
import type { OldIncident, OldRequest } from "../../core/ports/pruning.ts";
import type { StoredLine } from "../../core/ports/store.ts";
import { writeFileAtomic } from "../write-atomic.ts";

interface ArchivedFile {
  readonly file: string;
  /** `sha256:` and the hex digest of the file's bytes. */
  readonly sha256: string;
}

export interface ArchivedFiles {
  /** The records' lines, as an export has them. */
  readonly records: ArchivedFile | null;
  /** The requests' documents, one a line, as they were stored. */
  readonly requests: ArchivedFile | null;
}

/** Thrown when the archive can't be written. */
export class ArchiveUnwritable extends Error {
  override readonly name = "ArchiveUnwritable";
}

/**
 * Idempotent: the same content gets the same file names. Does not create the directory, so an unmounted one is not
 * mistaken for an empty one. Throws `ArchiveUnwritable`.
 */
export function archivePruned(directory: string, content: ArchiveContent): Promise<ArchivedFiles> {
  return withArchiveError(directory, () => write(directory, content));
}

/** Like `archivePruned`, but writes each incident to a file of its own. */
export async function archiveIncidents(directory: string, incidents: AsyncIterable<OldIncident>): Promise<void> {
  for await (const { id, body: text } of incidents) {
    const name = `${id}-${hash("sha256", text, "hex").slice(0, 12)}.incident.json`;
    await withArchiveError(directory, () => writeFileAtomic(directory, { name, text, mode: 0o600 }));
  }
}

async function withArchiveError<T>(directory: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    const code = (cause as NodeJS.ErrnoException).code ?? "unknown";
    throw new ArchiveUnwritable(`can't write to the archive ${directory} (${code}): nothing was pruned`, { cause });
  }
}

interface ArchiveContent {
  readonly lines: readonly StoredLine[];
  readonly requests: readonly OldRequest[];
}

async function write(directory: string, { lines, requests }: ArchiveContent): Promise<ArchivedFiles> {
  const writeLines = async (kind: string, prefix: string, lines: readonly string[]): Promise<ArchivedFile | null> => {
    if (lines.length === 0) return null;
    const text = lines.map((line) => `${line}\n`).join("");
    const digest = hash("sha256", text, "hex");
    const file = `${prefix}-${digest.slice(0, 12)}.${kind}.jsonl`;
    await writeFileAtomic(directory, { name: file, text, mode: 0o600 });
    return { file, sha256: `sha256:${digest}` };
  };
  const seqRange = [lines.at(0), lines.at(-1)].map((entry) => String(entry?.seq ?? 0).padStart(12, "0"));
  return {
    records: await writeLines(
      "records",
      seqRange.join("-"),
      lines.map(({ line }) => line),
    ),
    requests: await writeLines(
      "requests",
      String(requests.at(0)?.createdAt ?? 0),
      requests.map(({ body }) => body),
    ),
  };
}
