// Keeps Slack's last answers in the store, for other replicas and the next start.
// An answer that takes something away is written at once, or the earlier one would count again after a crash.

import { isDeepStrictEqual } from "node:util";
import pLimit from "p-limit";
import { withTimeout } from "../../core/async/timeout.ts";
import { lruCache } from "../../core/lru-cache.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import type { Store } from "../../core/ports/store.ts";
import type { SlackAnswer, SlackFacts } from "../../core/records/slack-answer.ts";
import { errorMessage } from "../../core/text/error-message.ts";

export interface AnswerNotes {
  note(answer: SlackAnswer): void;
  /** For an answer that nobody asked for. It is stored only in place of one that says something else. */
  correct(answer: SlackAnswer): void;
  /** Resolves once the noted answers that take something away are stored, or the store has failed. Never rejects. */
  flush(): Promise<void>;
}

export type FindAnswer = (id: string) => SlackAnswer | null;

export interface LastAnswers extends AnswerNotes {
  /** The latest answers of all replicas. Throws if the store can't be read. */
  read(): Promise<FindAnswer>;
  /** The same for one id. */
  get(id: string): Promise<SlackAnswer | null>;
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

interface Due extends Unwritten {
  readonly isUrgent: boolean;
}

/** If a crash loses one of these, the store allows no more than it would with it. */
const harmlessKinds: ReadonlySet<SlackFacts["kind"]> = new Set(["member", "accepted", "unanswered"]);

/** A store that hangs must not keep the caller from refusing. The write goes on, and is retried. */
const flushWaitMs = 2_000;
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
  /** The ids of unwritten answers that may take something away, until they are compared with the store. */
  const unchecked = new Set<string>();
  let flushing: Promise<void> | null = null;
  const writeLock = pLimit(1);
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
    if (closed.signal.aborted) return;

    writing ??= keepWriting();
    if (harmlessKinds.has(answer.facts.kind)) return;
    if (unchecked.size === 0) startFlush();
    unchecked.add(answer.id);
  }

  /** Writes run in turn, so that each compares with what the one before has stored. Resolves to whether it worked. */
  function inTurn(work: () => Promise<void>): Promise<boolean> {
    return writeLock(work).then(
      () => true,
      (error: unknown) => {
        log.info("slack's last answers were not stored", { why: errorMessage(error) });
        return false;
      },
    );
  }

  /** It starts after the running code has ended, so a page of a listing is one batch. */
  function startFlush(): void {
    const started = inTurn(() => {
      const batch = [...unchecked].flatMap((id) => unwritten.get(id) ?? []);
      unchecked.clear();
      return write(batch, ({ isUrgent }) => isUrgent);
    }).then(() => {
      if (flushing === started) flushing = null;
    });
    flushing = started;
  }

  function isWorthWriting({ answer, isCorrection }: Unwritten, stored: SlackAnswer | null): boolean {
    if (stored === null) return !isCorrection;
    if (!replaces(answer, stored)) return false;
    if (!isDeepStrictEqual(answer.facts, stored.facts)) return true;
    return !isCorrection && Math.abs(answer.at - stored.at) >= rewriteAfterMs;
  }

  const readAll = async (): Promise<ReadonlyMap<string, SlackAnswer>> =>
    new Map((await store.slackAnswers.all()).map((row) => [row.id, row]));

  /** Reads that start together share a query. */
  async function readRowsOf(batch: readonly Unwritten[]): Promise<ReadonlyMap<string, SlackAnswer>> {
    const rows = await Promise.all(batch.map(({ answer }) => store.slackAnswers.get(answer.id)));
    return new Map(rows.filter((row) => row !== null).map((row) => [row.id, row]));
  }

  /** It compares with the store and not with memory, since another replica may have stored something else. */
  async function findDue(batch: readonly Unwritten[]): Promise<readonly Due[]> {
    const rows = batch.length > maxSingleReads ? await readAll() : await readRowsOf(batch);
    const due: Due[] = [];
    for (const entry of batch) {
      const { id, facts } = entry.answer;
      const stored = rows.get(id) ?? null;
      if (isWorthWriting(entry, stored)) due.push({ ...entry, isUrgent: mayTakeAway(facts, stored?.facts ?? null) });
    }
    return due;
  }

  /** Writes all that is due in the batch if one of them can't wait, and else leaves them for later. */
  async function write(batch: readonly Unwritten[], cannotWait: (entry: Due) => boolean): Promise<void> {
    const due = await findDue(batch);
    const isWritten = due.some(cannotWait);

    if (isWritten)
      await store.transact(async (tx) => {
        const stored = new Map((await tx.slackAnswers.all()).map((row) => [row.id, row]));
        for (const { answer } of due) if (replaces(answer, stored.get(answer.id))) await tx.slackAnswers.put(answer);
      });

    const left = new Set(isWritten ? [] : due.map(({ answer }) => answer.id));
    for (const entry of batch) {
      const { id } = entry.answer;
      if (unwritten.get(id) === entry && !left.has(id)) unwritten.delete(id);
    }
  }

  async function keepWriting(): Promise<void> {
    let waitMs = gatherMs;
    do {
      await clock.wait(waitMs, closed.signal);
      const isStored = await inTurn(() => write([...unwritten.values()], () => true));
      waitMs = isStored ? gatherMs : retryMs;
    } while (unwritten.size > 0 && !closed.signal.aborted);
    writing = null;
  }

  function latest(id: string, stored: SlackAnswer | null): SlackAnswer | null {
    const own = unwritten.get(id)?.answer ?? heard.get(id);
    return own !== undefined && replaces(own, stored) ? own : stored;
  }

  return {
    note: (answer) => add(answer, "answer"),
    correct: (answer) => add(answer, "correction"),
    async flush() {
      if (flushing !== null) await withTimeout(clock, flushWaitMs, flushing, () => undefined);
    },
    get: async (id) => latest(id, await store.slackAnswers.get(id)),
    async read() {
      reading ??= readAll().finally(() => {
        reading = null;
      });
      const rows = await reading;
      return (id) => latest(id, rows.get(id) ?? null);
    },
    async close() {
      closed.abort();
      await writing;
    },
  };
}

function mayTakeAway(facts: SlackFacts, stored: SlackFacts | null): boolean {
  if (harmlessKinds.has(facts.kind)) return false;
  // Under a rate limit, each refused call has other arguments.
  if (facts.kind === "refused") return stored?.kind !== "refused";
  // The requester of a return must count as deactivated, and not as unknown.
  if (stored === null) return facts.kind === "no-member";
  return !isDeepStrictEqual(facts, stored);
}
