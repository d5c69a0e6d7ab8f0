// Keeps Slack's last answers in the store, for other replicas and the next start. No lookup waits for a write.
import { isDeepStrictEqual } from "node:util";
import { lruCache } from "../../core/lru-cache.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import type { Store } from "../../core/ports/store.ts";
import type { SlackAnswer } from "../../core/records/slack-answer.ts";
import { errorMessage } from "../../core/text/error-message.ts";

export interface AnswerNotes {
  note(answer: SlackAnswer): void;
  /** For an answer that nobody asked for. It is stored only in place of one that says something else. */
  correct(answer: SlackAnswer): void;
}

export type FindAnswer = (id: string) => SlackAnswer | null;

export interface LastAnswers extends AnswerNotes {
  /** The latest answers of all replicas. Throws if the store can't be read. */
  read(): Promise<FindAnswer>;
  /** Writes what is still unwritten. Never rejects. */
  close(): Promise<void>;
}

interface LastAnswersSettings {
  readonly store: Pick<Store, "slackAnswers" | "transact">;
  readonly clock: Clock;
  readonly log: Log;
  /** An answer that repeats the stored one is written only if that is older than this. */
  readonly rewriteAfterMs: number;
}

interface Unwritten {
  readonly answer: SlackAnswer;
  readonly isCorrection: boolean;
}

/** The lookups of one command share a transaction. */
const gatherMs = 500;
const retryMs = 15_000;
/** More rows than this are read with one query. */
const maxSingleReads = 10;

export function keepLastAnswers({ store, clock, log, rewriteAfterMs }: LastAnswersSettings): LastAnswers {
  /** The store's copy of a repeated answer has an earlier time. */
  const heard = lruCache<string, SlackAnswer>(20_000);
  const unwritten = new Map<string, Unwritten>();
  const closed = new AbortController();
  let writing: Promise<void> | null = null;
  let reading: Promise<ReadonlyMap<string, SlackAnswer>> | null = null;

  /** A time in the future says nothing, as after the clock was put back. */
  const replaces = (answer: SlackAnswer, earlier: SlackAnswer | null | undefined): boolean =>
    !earlier || answer.at >= earlier.at || earlier.at > clock.now();

  function add(answer: SlackAnswer, kind: "answer" | "correction"): void {
    const waiting = unwritten.get(answer.id);
    const known = heard.get(answer.id);
    if (!replaces(answer, waiting?.answer ?? known)) return;

    if (kind === "answer" || known !== undefined) heard.set(answer.id, answer);
    unwritten.set(answer.id, { answer, isCorrection: kind === "correction" && waiting?.isCorrection !== false });
    if (!closed.signal.aborted) writing ??= keepWriting();
  }

  function isWorthWriting({ answer, isCorrection }: Unwritten, stored: SlackAnswer | null): boolean {
    if (stored === null) return !isCorrection;
    if (!replaces(answer, stored)) return false;
    if (!isDeepStrictEqual(answer.facts, stored.facts)) return true;
    return !isCorrection && Math.abs(answer.at - stored.at) >= rewriteAfterMs;
  }

  const readAll = async (): Promise<ReadonlyMap<string, SlackAnswer>> =>
    new Map((await store.slackAnswers.all()).map((row) => [row.id, row]));

  /** It compares with the store and not with memory, since another replica may have stored something else. */
  async function findDue(batch: readonly Unwritten[]): Promise<readonly Unwritten[]> {
    const all = batch.length > maxSingleReads ? await readAll() : null;
    const due: Unwritten[] = [];
    for (const entry of batch) {
      const stored = all === null ? await store.slackAnswers.get(entry.answer.id) : all.get(entry.answer.id);
      if (isWorthWriting(entry, stored ?? null)) due.push(entry);
    }
    return due;
  }

  async function write(): Promise<void> {
    const batch = [...unwritten.values()];
    const due = await findDue(batch);

    if (due.length > 0)
      await store.transact(async (tx) => {
        const stored = new Map((await tx.slackAnswers.all()).map((row) => [row.id, row]));
        for (const { answer } of due) if (replaces(answer, stored.get(answer.id))) await tx.slackAnswers.put(answer);
      });

    for (const entry of batch) if (unwritten.get(entry.answer.id) === entry) unwritten.delete(entry.answer.id);
  }

  async function keepWriting(): Promise<void> {
    let waitMs = gatherMs;
    do {
      await clock.wait(waitMs, closed.signal);
      try {
        await write();
        waitMs = gatherMs;
      } catch (error) {
        log.info("slack's last answers were not stored", { why: errorMessage(error) });
        waitMs = retryMs;
      }
    } while (unwritten.size > 0 && !closed.signal.aborted);
    writing = null;
  }

  return {
    note: (answer) => add(answer, "answer"),
    correct: (answer) => add(answer, "correction"),
    async read() {
      reading ??= readAll().finally(() => {
        reading = null;
      });
      const rows = await reading;
      return (id) => {
        const own = unwritten.get(id)?.answer ?? heard.get(id);
        const stored = rows.get(id) ?? null;
        return own !== undefined && replaces(own, stored) ? own : stored;
      };
    },
    async close() {
      closed.abort();
      await writing;
    },
  };
}
