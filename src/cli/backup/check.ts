// Verifies the audit log in a backup as it streams by: its chain, its head, and each checkpoint's signature and root.

import { openCheckpoint } from "../../audit/checkpoint.ts";
import { parseVkey, type Verifier } from "../../audit/note.ts";
import { LogWalker } from "../../audit/verify.ts";
import { webAuthn } from "../../integrations/webauthn/verify.ts";
import { type Backup, type BackupRefused, damagedBackup, type Header, type Item } from "../../store/backup/format.ts";
import type { Row } from "../../store/worker-messages.ts";
import { parseLogId } from "./directory.ts";

export interface CheckedBackup {
  readonly header: Header;
  readonly verifier: Verifier;
  readonly logId: string;
  readonly checkpoints: number;
  /** The rows of `settings`: JSON by name. */
  readonly settings: ReadonlyMap<string, string>;
}

export class BackupCheck {
  readonly #header: Header;
  readonly #refusal: (why: string) => BackupRefused;
  readonly #verifier: Verifier;
  readonly #walk: LogWalker;
  readonly #settings = new Map<string, string>();
  #entries = 0;
  #checkpoints = 0;
  #logId = "";
  #lastLine = "";
  #head: Row | null = null;

  /** The constructor and each method throw at the first problem. `refusal` builds the error. */
  constructor(header: Header, refusal = damagedBackup) {
    this.#header = header;
    this.#refusal = refusal;
    const verifier = parseVkey(header.key);
    if (verifier === null) throw refusal("Its public key is not a vkey.");
    const newest = openCheckpoint(header.checkpoint, verifier);
    if (newest.kind === "bad") throw refusal(`The newest checkpoint is invalid: ${newest.why}.`);
    this.#verifier = verifier;
    this.#walk = new LogWalker([newest.checkpoint], verifier, webAuthn);
  }

  /** How many entries were read. */
  get entries(): number {
    return this.#entries;
  }

  /** Whether the log's key signed this note for exactly the entries read so far. */
  matches(note: string): boolean {
    const opened = openCheckpoint(note, this.#verifier);
    if (opened.kind === "bad") return false;
    return opened.checkpoint.size === this.#entries && opened.checkpoint.root.equals(this.#walk.root());
  }

  async take(item: Item): Promise<void> {
    if (item.kind === "checkpoint") {
      if (!this.matches(item.note))
        throw this.#refusal(`The checkpoint after ${this.#entries} entries is invalid, or does not match them.`);
      this.#checkpoints += 1;
    } else if (item.table.name === "audit") {
      this.#lastLine = String(item.row.line);
      const failure = await this.#walk.step(this.#lastLine);
      if (failure !== null) throw this.#refusal(failure.message);
      if (item.row.seq !== this.#entries) throw this.#refusal(`Entry ${this.#entries} is stored under another number.`);
      if (this.#entries === 0) this.#logId = parseLogId(this.#lastLine);
      this.#entries += 1;
    } else if (item.table.name === "audit_head") this.#head = item.row;
    else if (item.table.name === "settings") this.#settings.set(String(item.row.name), String(item.row.value));
  }

  end(): CheckedBackup {
    const verdict = this.#walk.end();
    if (!verdict.ok) throw this.#refusal(verdict.message);
    const header = this.#header;
    const endsAtHead = this.#entries === header.entries && this.#lastLine.includes(`"hash":"${header.head}","outcome"`);
    if (!endsAtHead || this.#head?.size !== header.entries || this.#head.hash !== header.head)
      throw this.#refusal(`The log has ${this.#entries} entries, and does not end where the store says.`);
    return {
      header,
      verifier: this.#verifier,
      logId: this.#logId,
      checkpoints: this.#checkpoints,
      settings: this.#settings,
    };
  }
}

export async function checkBackup({ header, items }: Backup): Promise<CheckedBackup> {
  const check = new BackupCheck(header);
  for await (const item of items) await check.take(item);
  return check.end();
}
