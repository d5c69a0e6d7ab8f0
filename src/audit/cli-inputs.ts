// Resolves the input files of `countersign audit`, with their defaults.

import { readFile, stat } from "node:fs/promises";
import { emptyIfMissing } from "./checkpoint-store.ts";
import { findCopiedCheckpoints } from "./copied-checkpoints.ts";
import { loadVerifier, readCheckpoints, readLines } from "./files.ts";
import type { Verifier } from "./note.ts";
import { withRestoredRecords } from "./pruning/restored.ts";
import type { SignatureVerifier } from "./signatures.ts";
import type { Lines } from "./verify.ts";

export const options = {
  log: { type: "string" },
  checkpoints: { type: "string" },
  key: { type: "string" },
  out: { type: "string" },
  archive: { type: "string" },
  from: { type: "string" },
  control: { type: "string" },
  "signing-key": { type: "string" },
  since: { type: "string" },
  until: { type: "string" },
  limit: { type: "string" },
} as const;

export type Flags = { readonly [name in keyof typeof options]?: string };

/** A mistake in the arguments or files. It is printed, not rethrown. */
export class AuditUsageError extends Error {}

/** The defaults from the configuration; null where a flag is required. An external verifier has none. */
export interface AuditCliDefaults {
  /** The log of the running process, or of the data directory when none runs. */
  readonly lines: (() => Lines) | null;
  readonly checkpoints: string | null;
  /** A vkey or a file that holds one. */
  readonly key: string | null;
  /** The file with the private key. */
  readonly signingKey?: string;
  readonly webAuthn?: SignatureVerifier;
}

export class AuditInputs {
  readonly #flags: Flags;
  readonly #defaults: AuditCliDefaults;

  constructor(flags: Flags, defaults: AuditCliDefaults) {
    this.#flags = flags;
    this.#defaults = defaults;
  }

  get webAuthn(): SignatureVerifier {
    return this.#defaults.webAuthn;
  }

  /** With `--archive`, pruned records are restored from it. */
  lines(): Lines {
    const { archive } = this.#flags;
    return archive === undefined ? this.#logLines() : withRestoredRecords(this.#logLines(), archive);
  }

  #logLines(): Lines {
    if (this.#flags.log !== undefined) return readLines(this.#flags.log);
    if (this.#defaults.lines === null)
      throw new AuditUsageError(
        "countersign.yaml not found here. Use --config FILE, or name an exported log with --log FILE",
      );
    return this.#defaults.lines();
  }

  async checkpoints(): Promise<readonly string[]> {
    if (this.#flags.checkpoints !== undefined) return readNamedCheckpoints(this.#flags.checkpoints);
    const exported = await this.#exportedCheckpoint();
    const directory = this.#defaults.checkpoints;
    if (directory === null) {
      if (exported.length > 0) return exported;
      throw new AuditUsageError("no checkpoints: name their directory with --checkpoints DIR");
    }
    // The configured directory is made with the first checkpoint.
    const stored = await readCheckpoints(directory).catch(emptyIfMissing);
    return [...stored, ...exported];
  }

  /** The checkpoint that `export` wrote next to the log. */
  async #exportedCheckpoint(): Promise<readonly string[]> {
    if (this.#flags.log === undefined) return [];
    return readFile(`${this.#flags.log}.checkpoint`, "utf8").then((note) => [note], emptyIfMissing);
  }

  async verifier(): Promise<Verifier> {
    const key = this.#flags.key ?? this.#defaults.key;
    if (key === null)
      throw new AuditUsageError("no public key: use --key VKEY, or --key FILE with a file that holds it");
    const verifier = await loadVerifier(key);
    if (verifier === null) throw new AuditUsageError(`--key ${key} is neither a vkey nor a file with one`);
    return verifier;
  }
}

async function readNamedCheckpoints(path: string): Promise<readonly string[]> {
  if ((await stat(path)).isDirectory()) return readCheckpoints(path);
  const notes = findCopiedCheckpoints(await readFile(path, "utf8"));
  if (notes.length === 0)
    throw new AuditUsageError(
      `${path} has no checkpoint. Copy the replies of a thread of checkpoints, and save them as UTF-8`,
    );
  return notes;
}

export interface CliResult {
  readonly output: string;
  /** 0: success; 1: the log or proof is not intact; 2: wrong arguments or files. */
  readonly exitCode: 0 | 1 | 2;
}
