// Runs a checkpointer on a log, settings and checkpoints that are all in memory.
import type { TestContext } from "node:test";
import { Checkpointer } from "../../src/audit/checkpointer.ts";
import type { Json } from "../../src/core/json/json.ts";
import type { AuditEvent } from "../../src/core/records/audit.ts";
import { HandClock } from "../support/hand-clock.ts";
import { linesOf, newSigner } from "./logs.ts";

export const signer = newSigner("countersign.dev/log/test");

interface Stored {
  readonly lines: readonly string[];
  readonly notes?: readonly string[];
  readonly settings?: Readonly<Record<string, Json>>;
  /** A person accepts a fork. This runs at that moment, with the log's lines. */
  readonly onAccept?: (lines: string[]) => void;
}

/** The checkpointer is not started yet. By default nobody accepts a fork. */
export function memoryLog(t: TestContext, stored: Stored) {
  const [lines, notes] = [[...stored.lines], [...(stored.notes ?? [])]];
  const settings = new Map(Object.entries(stored.settings ?? {}));
  const seen = { recorded: [] as string[], warnings: [] as string[], readsFromStart: 0 };
  const head = () => JSON.parse(lines.at(-1) ?? "null") as { seq: number; hash: string } | null;
  const append = async (event: AuditEvent) => {
    seen.recorded.push(event.code);
    lines.push(...linesOf([event], { size: lines.length, hash: head()?.hash ?? "" }));
  };
  const read = async ({ afterSeq, limit }: { readonly afterSeq: number; readonly limit: number }) => {
    if (afterSeq === -1) seen.readsFromStart += 1;
    return lines.slice(afterSeq + 1, afterSeq + 1 + limit).map((line, index) => ({ seq: afterSeq + 1 + index, line }));
  };
  const losses: string[] = [];
  const take = async () => {
    if (stored.onAccept === undefined) return null;
    stored.onAccept(lines);
    notes.length = 0;
    return "abandoned";
  };
  const store = {
    audit: { lines: read, head: async () => head() },
    settings: { get: async (name: string) => settings.get(name) ?? null },
    transact: async (work: (tx: object) => unknown) => work({ audit: { append }, settings }),
  };
  const clock = new HandClock();
  const checkpointer = new Checkpointer({
    store: store as never,
    signer,
    checkpointStore: {
      latest: async () => notes.at(-1) ?? null,
      keep: async (note: string) => notes.push(note),
    } as never,
    acceptance: {
      hint: () => "Tell the bot's admin.",
      take,
      takeRestore: async () => undefined,
      isRestoring: () => false,
      noticeLoss: async ({ why }) => void losses.push(why),
    },
    clock,
    log: { debug() {}, info() {}, warn: (message) => void seen.warnings.push(message), error() {} },
    tell: async () => undefined,
  });
  t.after(() => checkpointer.close());
  /** Lets the background read go on until it no longer pauses between two pages. */
  const finishReading = async (): Promise<void> => {
    for (;;) {
      await new Promise((resolve) => setImmediate(resolve));
      const [pause, nextRound] = clock.waits;
      if (pause === undefined || nextRound === undefined) return;
      clock.advance(pause);
    }
  };
  return { checkpointer, lines, notes, losses, seen, finishReading };
}
