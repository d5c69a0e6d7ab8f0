// Holds missing words against recorded prunings, while a log is read: what none of them covers was taken away by somebody.

import { textAt } from "../../core/json/json.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import type { Verifier } from "../note.ts";
import { Frontier } from "../tree-verify.ts";
import { isSignedBy, type Pruning, readPruning, rootText } from "./record.ts";
import { countOf, numbersIn, type Span, without } from "./spans.ts";

/** The first record that is wrong, and a sentence about it without its full stop. */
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
  readonly #lawful: Pruning[] = [];
  /** Signed with another key: they count once a person's acceptance of the change is read. */
  #former: Pruning[] = [];

  /** `leafAt` knows the leaves of all records. Those before `from` are not read: what was pruned of them alone is taken as said. */
  constructor(verifier: Verifier, leafAt: LeafAt, from = 0) {
    this.#verifier = verifier;
    this.#leafAt = leafAt;
    this.#from = from;
  }

  /** Whether it is one that `read` is to be told of. */
  static concerns({ code }: AuditRecord): boolean {
    return code === "log.pruned" || code === "setting.changed";
  }

  get pruned(): number {
    return countOf(this.#missing);
  }

  /** Those that cover something that is missing. */
  get prunings(): readonly Pruning[] {
    return this.#lawful.filter(({ spans }) => countOf(without(spans, this.#missing)) < countOf(spans));
  }

  /** A record without words was read. */
  lacks(seq: number): void {
    const open = this.#missing.at(-1);
    if (open !== undefined && open[1] === seq - 1) open[1] = seq;
    else this.#missing.push([seq, seq]);
  }

  /** A whole record was read; why it cannot be what it says that it is, or null. */
  async read(record: AuditRecord): Promise<Uncovered | null> {
    if (record.code === "setting.changed" && textAt(record.details, "setting") === "audit-log") this.#accept();
    const pruning = readPruning(record);
    if (pruning === null) return null;
    const bad = (says: string): Uncovered => ({ seq: record.seq, why: `Entry ${record.seq}, a pruning, ${says}` });
    if ("wrong" in pruning) return bad(pruning.wrong);
    const isAboutRead = (pruning.spans.at(-1)?.[1] ?? -1) >= this.#from;
    if (isAboutRead && (await this.#rootOver(pruning.spans)) !== pruning.root)
      return bad("does not match the entries that it names");
    const { name, id } = this.#verifier;
    if (pruning.key !== `${name}+${id}`) this.#former.push(pruning);
    else if (isSignedBy(record, this.#verifier)) this.#lawful.push(pruning);
    else return bad(`is not signed by ${name}+${id}`);
    return null;
  }

  /** To be asked at the end, since a pruning stands after what it took: the first missing record that none covers, or null. */
  uncovered(): Uncovered | null {
    return this.#outside(this.#lawful);
  }

  /** The same, as if what another key signed counted: whether it does is a person's to decide. */
  uncoveredByAny(): Uncovered | null {
    return this.#outside([...this.#lawful, ...this.#former]);
  }

  async #rootOver(spans: readonly Span[]): Promise<string> {
    const frontier = new Frontier();
    for (const seq of numbersIn(spans)) frontier.append(await this.#leafAt(seq));
    return rootText(frontier);
  }

  #outside(prunings: readonly Pruning[]): Uncovered | null {
    const covered: readonly Span[] = prunings.flatMap(({ spans }) => spans);
    const [first] = without(this.#missing, covered);
    if (first === undefined) return null;
    const [seq] = first;
    return { seq, why: `Entry ${seq} has no content, and no recorded and signed pruning covers it` };
  }

  /** A person decided that the log goes on as it stands, with another key: what the former one signed stays lawful. */
  #accept(): void {
    this.#lawful.push(...this.#former);
    this.#former = [];
  }
}
