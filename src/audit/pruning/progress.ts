// Remembers how far earlier prunings got in the audit log, so that the next need not start from the beginning.
// This is a hint, trusted only if it matches the log.
import { type Json, type JsonObject, listAt, numberAt, textAt } from "../../core/json/json.ts";
import { dayMs } from "../../core/time/duration.ts";
import type { BlockTree } from "../block-tree.ts";
import { parseSpans, type Span, spanText, toSpans } from "./spans.ts";

/** `kept` lists the records before `to` that still have their content and may be pruned later. */
export interface PruningProgress {
  readonly to: number;
  readonly kept: readonly Span[];
  /** When the log was last read from its start, in ms. */
  readonly wholeAt: number;
}

export interface ProgressContext {
  /** The log as verified against the external checkpoint. */
  readonly tree: BlockTree;
  /** `NAME+ID` of the current key. */
  readonly key: string;
  readonly now: number;
}

/** The whole log is still read this often, so an overlooked record is not kept for longer than that. */
const fullScanIntervalMs = 30 * dayMs;
/** Few records are kept, since only those in use are. With more spans than this, the next scan starts earlier. */
const maxSpans = 1_000;

/**
 * Returns null if the progress is for another log or key, or too old; then the log is read from its start. Forged
 * progress can delay pruning by a month at most, and can't delete anything: each record is checked against the tree
 * first.
 */
export async function parsePruningProgress(
  kept: Json | null,
  { tree, key, now }: ProgressContext,
): Promise<PruningProgress | null> {
  const to = numberAt(kept, -1, "to");
  const wholeAt = numberAt(kept, Number.NaN, "wholeAt");
  const spans = parseSpans(listAt(kept, "kept"));
  if (!Number.isInteger(to) || to < 0 || to > tree.size || spans === null) return null;
  if (!(wholeAt <= now && now - wholeAt < fullScanIntervalMs)) return null;
  if ((spans.at(-1)?.[1] ?? -1) >= to) return null;
  if (textAt(kept, "key") !== key || textAt(kept, "root") !== (await rootAt(tree, to))) return null;
  return { to, kept: spans, wholeAt };
}

export async function pruningProgressJson(
  { to, kept, wholeAt }: PruningProgress,
  { tree, key }: ProgressContext,
): Promise<JsonObject> {
  return { to, kept: kept.map(spanText), wholeAt, key, root: await rootAt(tree, to) };
}

async function rootAt(tree: BlockTree, size: number): Promise<string> {
  return `sha256:${(await tree.rootAt(size)).toString("hex")}`;
}

/** One scan of the log. It skips ranges that are known to have nothing left to prune. */
export class PruningScan {
  readonly #previous: PruningProgress | null;
  readonly #now: number;
  readonly #kept: number[] = [];
  #to = 0;

  constructor(previous: PruningProgress | null, now: number) {
    this.#previous = previous;
    this.#now = now;
  }

  /** Returns the record number after which to continue reading, given the last record read. */
  after(seq: number): number {
    const { to = 0, kept = [] } = this.#previous ?? {};
    if (seq + 1 >= to) return seq;
    const [first] = kept.find(([, last]) => last > seq) ?? [to];
    return Math.max(seq, first - 1);
  }

  /** Whether the scan has passed everything that earlier prunings saw. Only then can no old record follow. */
  isPast(seq: number): boolean {
    return seq + 1 >= (this.#previous?.to ?? 0);
  }

  /** Notes records that keep their content now and may be pruned later. */
  keeps(seqs: readonly number[]): void {
    for (const seq of seqs) this.#kept.push(seq);
  }

  /** Notes that the scan stopped before record `to`. */
  ended(to: number): void {
    this.#to = to;
  }

  reached(): PruningProgress {
    const kept = toSpans(this.#kept.filter((seq) => seq < this.#to));
    const [to = this.#to] = kept[maxSpans] ?? [];
    return { to, kept: kept.slice(0, maxSpans), wholeAt: this.#previous?.wholeAt ?? this.#now };
  }
}
