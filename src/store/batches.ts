// Group commit for SQLite: commits several finished transactions together while the next ones collect.
import { StoreUnavailable } from "../core/ports/store.ts";
import type { WorkerClient } from "./worker-client.ts";
import type { Statement } from "./worker-messages.ts";

/** The limit for one commit. More would only make the first transaction wait. */
const maxStatements = 2000;

interface Member {
  readonly statements: readonly Statement[];
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

export class CommitBatches {
  readonly #worker: WorkerClient;
  readonly #onFailure: () => void;
  #members: Member[] = [];
  #running: Promise<void> | null = null;
  #generation = 0;

  /** `failed` is called when a batch was not committed, before any of its members hears of it. */
  constructor(worker: WorkerClient, failed: () => void) {
    this.#worker = worker;
    this.#onFailure = failed;
  }

  /** Changes when a batch fails: whatever was computed on top of it is void. */
  get generation(): number {
    return this.#generation;
  }

  /** Resolves when the statements are durable. All members of a batch fail together, with those that came after. */
  add(input: { readonly statements: readonly Statement[]; readonly generation: number }): Promise<void> {
    // A transaction without writes may have read cached rows of the batch, so it waits for that too.
    if (input.statements.length === 0 && this.#running === null) return Promise.resolve();
    if (input.generation !== this.#generation) {
      return Promise.reject(new StoreUnavailable("what this was built on could not be written"));
    }
    return new Promise((resolve, reject) => {
      this.#members.push({ statements: input.statements, resolve, reject });
      this.#running ??= this.#run();
    });
  }

  /** Resolves when nothing is gathered or being written. */
  async settle(): Promise<void> {
    while (this.#running !== null) await this.#running;
  }

  async #run(): Promise<void> {
    // Transactions that finish in this turn of the event loop join the batch.
    await Promise.resolve();
    while (this.#members.length > 0) {
      const members = this.#take();
      try {
        await this.#worker.send({
          to: "writer",
          begin: true,
          end: "commit",
          statements: members.flatMap(({ statements }) => statements),
        });
        for (const { resolve } of members) resolve();
      } catch (error) {
        this.#fail([...members, ...this.#members], error instanceof Error ? error : new Error(String(error)));
      }
    }
    this.#running = null;
  }

  #take(): Member[] {
    let statements = 0;
    let count = 0;
    for (const member of this.#members) {
      if (count > 0 && statements + member.statements.length > maxStatements) break;
      statements += member.statements.length;
      count += 1;
    }
    return this.#members.splice(0, count);
  }

  #fail(members: readonly Member[], error: Error): void {
    this.#members = [];
    this.#generation += 1;
    this.#onFailure();
    for (const { reject } of members) reject(error);
  }
}
