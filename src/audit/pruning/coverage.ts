// Checks that a signed pruning covers every audit record whose content is missing. Anything else is tampering.

import { textAt } from "../../core/json/json.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import type { Verifier } from "../note.ts";
import { Frontier } from "../tree-verify.ts";
import { isSignedBy, type Pruning, readPruning, rootText } from "./record.ts";
import { countInSpans, type Span, spanNumbers, subtractSpans } from "./spans.ts";

/** The first invalid record, and a sentence about it without a full stop. */
export interface Uncovered {
  readonly seq: number;
  readonly why: string;
}

export type LeafAt = (seq: number) => Buffer | Promise<Buffer>;

export class Coverage {
  readonly #verifier: Verifier;
  readonly #leafAt: LeafAt;
  readonly #from: number;
  readonly #missing: [number, number][] = [];
  readonly #validPrunings: Pruning[] = [];
  /** Prunings signed with another key. They count once a person's acceptance of the key change is read. */
  #otherKeyPrunings: Pruning[] = [];

  /**
   * `leafAt` knows the leaves of all records. Records before `from` are not read, so the root of a pruning of only
   * those is not checked.
   */
  constructor(verifier: Verifier, leafAt: LeafAt, from = 0) {
    this.#verifier = verifier;
    this.#leafAt = leafAt;
    this.#from = from;
  }

  /** Whether the record must be passed to `read`. */
  static concerns({ code }: { readonly code: string }): boolean {
    return code === "log.pruned" || code === "setting.changed";
  }

  get pruned(): number {
    return countInSpans(this.#missing);
  }

  /** Returns the prunings that cover something that is missing. */
  get prunings(): readonly Pruning[] {
    return this.#validPrunings.filter(
      ({ spans }) => countInSpans(subtractSpans(spans, this.#missing)) < countInSpans(spans),
    );
  }

  /** Notes that a record without content was read. */
  lacks(seq: number): void {
    const lastSpan = this.#missing.at(-1);
    if (lastSpan !== undefined && lastSpan[1] === seq - 1) lastSpan[1] = seq;
    else this.#missing.push([seq, seq]);
  }

  /** Takes a full record. Returns why it is an invalid pruning, or null. */
  async read(record: AuditRecord): Promise<Uncovered | null> {
    if (record.code === "setting.changed" && textAt(record.details, "setting") === "audit-log") this.#acceptKeyChange();
    const pruning = readPruning(record);
    if (pruning === null) return null;
    const invalid = (message: string): Uncovered => ({
      seq: record.seq,
      why: `Entry ${record.seq}, a pruning, ${message}`,
    });
    if ("wrong" in pruning) return invalid(pruning.wrong);
    const coversReadRecords = (pruning.spans.at(-1)?.[1] ?? -1) >= this.#from;
    if (coversReadRecords && (await this.#rootOver(pruning.spans)) !== pruning.root)
      return invalid("does not match the entries that it names");
    const { name, id } = this.#verifier;
    if (pruning.key !== `${name}+${id}`) this.#otherKeyPrunings.push(pruning);
    else if (isSignedBy(record, this.#verifier)) this.#validPrunings.push(pruning);
    else return invalid(`is not signed by ${name}+${id}`);
    return null;
  }

  /** The first pruned record that no pruning covers, or null. Call it at the end: a pruning comes after its records. */
  uncovered(): Uncovered | null {
    return this.#firstUncovered(this.#validPrunings);
  }

  /** Like `uncovered`, but prunings signed with another key count too. A person decides whether they really do. */
  uncoveredByAny(): Uncovered | null {
    return this.#firstUncovered([...this.#validPrunings, ...this.#otherKeyPrunings]);
  }

  async #rootOver(spans: readonly Span[]): Promise<string> {
    const frontier = new Frontier();
    for (const seq of spanNumbers(spans)) frontier.append(await this.#leafAt(seq));
    return rootText(frontier);
  }

  #firstUncovered(prunings: readonly Pruning[]): Uncovered | null {
    const covered: readonly Span[] = prunings.flatMap(({ spans }) => spans);
    const [first] = subtractSpans(this.#missing, covered);
    if (first === undefined) return null;
    const [seq] = first;
    return { seq, why: `Entry ${seq} has no content, and no recorded and signed pruning covers it` };
  }

  /** A person accepted the log with a new key, so prunings signed with the former key stay valid. */
  #acceptKeyChange(): void {
    this.#validPrunings.push(...this.#otherKeyPrunings);
    this.#otherKeyPrunings = [];
  }
}
