// Refuses all changes after a restore of the store, until it is recorded, reset and accepted by a person.
// Each step is one transaction that also marks it as done, so a crash or a second replica neither repeats nor skips it.

import { type AcceptableRestores, acceptanceValueFor, type RestoreOptions } from "../audit/acceptance.ts";
import type { JsonObject } from "../core/json/json.ts";
import type { Clock } from "../core/ports/clock.ts";
import type { Store, Tx } from "../core/ports/store.ts";
import type { AuditCode, AuditRecord } from "../core/records/audit.ts";
import { removalDetails } from "../core/records/passkey.ts";
import {
  checkRestoreAccepted,
  formatDataLoss,
  formatRestore,
  type LogLoss,
  parseRestore,
  type StoreRestore,
} from "../core/records/store-restore.ts";
import type { Refusal } from "../core/refusal.ts";
import { appendAudit } from "../dispatch/append-audit.ts";
import { plainEvent } from "../dispatch/audit-events.ts";
import { releasePasskeys } from "../dispatch/restore/passkeys.ts";

export const machineAdmin = "somebody on the bot's machine";

interface RestoresOptions {
  readonly store: Store;
  readonly clock: Clock;
  /** null: no bot has looked it up yet. */
  readonly auditChannel: (tx: Tx) => Promise<string | null>;
}

export class Restores implements AcceptableRestores {
  readonly #options: RestoresOptions;
  #restore: StoreRestore | null = null;
  #reset: (() => Promise<void>) | null = null;
  #onAccepted: (() => void) | null = null;
  #lastLossKey = "";

  constructor(options: RestoresOptions) {
    this.#options = options;
  }

  refusal(): Refusal | null {
    return checkRestoreAccepted(this.#restore);
  }

  waiting(): StoreRestore | null {
    return this.#restore?.acceptedAt === undefined ? this.#restore : null;
  }

  needsReset(): boolean {
    return this.#restore !== null && this.#restore.isReset !== true;
  }

  /** Sets the function that `refresh` calls when a reset is due. */
  resetWith(reset: () => Promise<void>): Promise<void> {
    this.#reset = reset;
    return this.refresh();
  }

  /** Sets the function that `refresh` calls when no restore is waiting. Any replica may have accepted it. */
  onAccepted(listener: () => void): void {
    this.#onAccepted = listener;
  }

  /** Reads what is stored, and takes the steps that need no person. */
  async refresh(): Promise<void> {
    const { store } = this.#options;
    const read = async () => parseRestore(await store.settings.get("restored"));
    this.#restore = await read();
    if (this.waiting() === null) this.#onAccepted?.();
    if (this.#restore !== null && this.#restore.isRecorded !== true) await store.transact((tx) => this.#record(tx));
    if (this.#reset === null || !this.needsReset()) return;
    await this.#reset();
    this.#restore = await read();
  }

  async noticeLoss(loss: LogLoss): Promise<void> {
    if (loss.key === this.#lastLossKey) return;
    const { store, clock } = this.#options;
    const head = await store.audit.head();
    await store.transact(async (tx) => {
      const stored = parseRestore(await tx.settings.get("restored"));
      if (stored?.loss?.key === loss.key) return;
      const isWaiting = stored !== null && stored.acceptedAt === undefined;
      // A snapshot may have been taken after the reset, and hold the vote forms that were used since.
      const next = isWaiting ? { ...stored, loss, isReset: false } : detectedRestore(loss, head, clock.now());
      await tx.settings.set("restored", next);
      await this.#record(tx);
    });
    await this.refresh();
    this.#lastLossKey = loss.key;
  }

  async accept(id: string, { halts, removesPasskeys = false }: RestoreOptions): Promise<void> {
    const { store, clock } = this.#options;
    await store.transact(async (tx) => {
      const stored = parseRestore(await tx.settings.get("restored"));
      if (stored?.id !== id || stored.acceptedAt !== undefined) return;
      await this.#append(tx, "restore.accepted", { restore: id, by: machineAdmin, says: formatDataLoss(stored) });
      await tx.settings.set("restored", { ...stored, acceptedAt: clock.now() });
      const keys = await releasePasskeys(tx, removesPasskeys ? clock.now() : null);
      for (const key of removesPasskeys ? keys : [])
        await this.#append(tx, "passkey.removed", removalDetails(key, "the store was restored"));
      if (!halts || (await tx.settings.get("halted")) !== null) return;
      const after = { by: machineAdmin, at: clock.now(), reason: "the store was restored" };
      await this.#append(tx, "setting.changed", { setting: "halted", before: null, after, why: after.reason });
      await tx.settings.set("halted", after);
    });
    await this.refresh();
  }

  async #record(tx: Tx): Promise<void> {
    const stored = parseRestore(await tx.settings.get("restored"));
    if (stored === null || stored.isRecorded === true) return;
    const { id: restore, takenAt, entries, head } = stored;
    await this.#append(tx, "store.restored", { restore, takenAt, entries, head, says: formatRestore(stored) });
    await tx.settings.set("restored", { ...stored, isRecorded: true });
  }

  async #append(tx: Tx, code: AuditCode, details: JsonObject): Promise<void> {
    const event = plainEvent(code, { actor: null, details });
    const channel = await this.#options.auditChannel(tx);
    await (channel === null ? tx.audit.append(event) : appendAudit(tx, event, channel));
  }
}

/** Builds the restore for a detected loss. Its id also accepts the log, so `accept log` and `accept restore` are equivalent. */
export function detectedRestore(loss: LogLoss, head: AuditRecord | null, at: number): StoreRestore {
  const [id, takenAt, entries] = [acceptanceValueFor(loss.why), head?.at ?? 0, (head?.seq ?? -1) + 1];
  return { id, at, takenAt, entries, head: head?.hash ?? "", isDetected: true, loss };
}
