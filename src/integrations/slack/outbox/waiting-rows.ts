// Keeps the waiting outbox rows in memory, so that each is read once. After anything but a plain send, all are read again.
// Ids are given out under the write lock, so no row can appear below the last one that was read.
import type { OutboxReads } from "../../../core/ports/store.ts";
import type { OutboxRow } from "../../../core/records/outbox.ts";

const pageSize = 200;
/** A larger backlog stays in the store, and each round reads the first rows of each channel. */
const maxRows = 1_000;
const maxFileChars = 8_000_000;
/** The number of rows that are merged into one message, and a few more. */
const rowsPerChannel = 40;
/** A full read finds rows that nobody announced, such as those of a commit whose answer was lost. */
const readAllMs = 5_000;

export class WaitingRows {
  readonly #store: Pick<OutboxReads, "after" | "due">;
  /** Updatable messages by key, so that a newer version replaces the older one, and other rows by id. */
  readonly #rows = new Map<string | number, OutboxRow>();
  /** A read that began before a row was marked as sent still returns it. */
  readonly #sentWhileReading = new Set<number>();
  readonly #refused = new Set<number>();
  #lastId = 0;
  #readAllAt = 0;
  #isStale = true;
  #isTooMany = false;

  constructor(store: Pick<OutboxReads, "after" | "due">) {
    this.#store = store;
  }

  /** False while `due` returns only the first rows of each channel. */
  get isComplete(): boolean {
    return !this.#isTooMany;
  }

  /** The rows that are due, except in the channels left out. `hasNews`: rows may have been put. One call at a time. */
  async due(now: number, skippedChannels: readonly string[], hasNews: boolean): Promise<readonly OutboxRow[]> {
    this.#sentWhileReading.clear();
    try {
      if (Math.abs(now - this.#readAllAt) >= readAllMs) [this.#isStale, this.#isTooMany] = [true, false];
      if (!this.#isStale && !this.#isTooMany && (hasNews || this.#refused.size > 0)) await this.#readNew();
      while (this.#isStale && !this.#isTooMany) await this.#readAll(now);
      if (!this.#isTooMany)
        return [...this.#rows.values()].filter(
          (row) => row.dueAt <= now && !skippedChannels.includes(row.to.channelId),
        );
      const rows = await this.#store.due(now, rowsPerChannel, skippedChannels);
      return rows.filter(({ id }) => !this.#sentWhileReading.has(id));
    } catch (error) {
      this.forget();
      throw error;
    }
  }

  /** These rows are gone from the store. `key` is that of the first. */
  sent(ids: readonly number[], key: string): void {
    for (const id of ids) {
      this.#sentWhileReading.add(id);
      this.#rows.delete(id);
      if (this.#rows.get(key)?.id === id) this.#rows.delete(key);
    }
  }

  /** Notes that the row could not be claimed. Unless a newer version has replaced it, all rows are read again. */
  refused(id: number): void {
    if (!this.#isTooMany) this.#refused.add(id);
  }

  /** The rows in the store may differ from those in memory. */
  forget(): void {
    this.#isStale = true;
  }

  async #readAll(now: number): Promise<void> {
    this.#rows.clear();
    this.#refused.clear();
    this.#lastId = 0;
    this.#readAllAt = now;
    this.#isStale = false;
    await this.#readNew();
  }

  async #readNew(): Promise<void> {
    const refused = new Set(this.#refused);
    this.#refused.clear();
    for (let isFull = true; isFull && !this.#isTooMany;) {
      const { rows, lastId } = await this.#store.after(this.#lastId, pageSize);
      // A restored database gives out ids again.
      if (lastId < this.#lastId) return this.forget();
      for (const row of rows)
        if (!this.#sentWhileReading.has(row.id)) this.#rows.set(row.living ? row.key : row.id, row);
      isFull = rows.length === pageSize;
      this.#lastId = isFull ? (rows.at(-1)?.id ?? lastId) : lastId;
      this.#isTooMany = this.#rows.size > maxRows || fileChars(this.#rows.values()) > maxFileChars;
    }
    if (this.#isTooMany) this.#rows.clear();
    if (refused.size > 0 && [...this.#rows.values()].some(({ id }) => refused.has(id))) this.forget();
  }
}

function fileChars(rows: Iterable<OutboxRow>): number {
  let chars = 0;
  for (const { message } of rows) for (const { text } of message.attachments) chars += text.length;
  return chars;
}
