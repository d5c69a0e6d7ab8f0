// `countersign audit WORDS`: searches the lines of an audit log, and verifies that the log is intact.

import type { RequestId } from "../core/ids.ts";
import { isJsonObject, listAt } from "../core/json/json.ts";
import { plainText } from "../core/messages/plain-text.ts";
import type { AuditAnswer, AuditQuestion } from "../core/ports/requests.ts";
import type { AuditFilter, AuditRecord } from "../core/records/audit.ts";
import { isRefusal } from "../core/refusal.ts";
import { formatPeriod, type Period } from "../core/time/period.ts";
import { plainTime } from "../core/time/plain-time.ts";
import { readUtcPeriod } from "../core/verbs/period-flags.ts";
import type { CliResult } from "./cli-inputs.ts";
import { type AuditInputs, AuditUsageError, type Flags } from "./cli-inputs.ts";
import { searchRecords } from "./sentences/search.ts";
import { type Lines, verifyLog } from "./verify.ts";

/** Verifies and searches in one pass, so the answer is about exactly the lines that were verified. */
export async function searchLines(inputs: AuditInputs, words: string, flags: Flags): Promise<CliResult> {
  const period = readUtcPeriod(flags, Date.now());
  if (isRefusal(period)) throw new AuditUsageError(`${period.message} ${period.hint}`);
  const question = { words, ...parseLimits(flags, period) };
  const [checkpoints, verifier] = [await inputs.checkpoints(), await inputs.verifier()];
  const records = new RecordIndex();
  const verdict = await verifyLog({
    lines: collectLines(inputs.lines(), records),
    checkpoints,
    verifier,
    webAuthn: inputs.webAuthn,
  });
  const answer = formatAnswer(
    await searchRecords(async (filter) => records.list(filter), question, Number.POSITIVE_INFINITY),
  );
  const dates = period.zone === null ? "" : `Period: ${formatPeriod(period)}\n`;
  return { output: `${dates}${answer}\n${verdict.message}\n`, exitCode: verdict.ok ? 0 : 1 };
}

function parseLimits({ limit = "200" }: Flags, { fromMs, untilMs, now }: Period): Omit<AuditQuestion, "words"> {
  const count = Number(limit);
  if (!Number.isSafeInteger(count) || count < 1)
    throw new AuditUsageError(`--limit must be a number from 1 up, not “${limit}”`);
  return { limit: count, ...(fromMs > 0 && { since: fromMs }), ...(untilMs < now && { until: untilMs - 1 }) };
}

/** Passes the lines through and keeps only their searchable parts, because policy questions take up most of a log. */
async function* collectLines(lines: Lines, records: RecordIndex): AsyncGenerator<string> {
  for await (const line of lines) {
    const record = parseRecord(line);
    if (record !== null) records.add(record);
    yield line;
  }
}

/** Returns null for a pruned or invalid record. Verification reports those. */
function parseRecord(line: string): AuditRecord | null {
  try {
    const parsed: unknown = JSON.parse(line);
    if (!isJsonObject(parsed) || typeof parsed.code !== "string" || !isJsonObject(parsed.details)) return null;
    const { question, ...details } = parsed.details;
    const places = listAt(question, "places");
    return { ...parsed, details: { ...details, question: { places } } } as unknown as AuditRecord;
  } catch {
    return null;
  }
}

/** Lists records as the store does, with indexes so that a long log is no slower than a short one. */
class RecordIndex {
  readonly #all: AuditRecord[] = [];
  readonly #byRequest = new Map<RequestId, AuditRecord[]>();

  add(record: AuditRecord): void {
    this.#all.push(record);
    if (record.request === null) return;
    const others = this.#byRequest.get(record.request);
    if (others === undefined) this.#byRequest.set(record.request, [record]);
    else others.push(record);
  }

  list({ request, requests, codes, since = 0, until = Number.MAX_SAFE_INTEGER, beforeSeq, limit }: AuditFilter) {
    const requestIds = requests ?? (request === undefined ? null : [request]);
    const candidates = requestIds === null ? this.#all : requestIds.flatMap((id) => this.#byRequest.get(id) ?? []);
    const found: AuditRecord[] = [];
    for (let index = this.#countBefore(candidates, beforeSeq) - 1; index >= 0 && found.length < limit; index -= 1) {
      const record = candidates[index];
      if (record === undefined || record.at < since || record.at > until) continue;
      if (codes === undefined || codes.includes(record.code)) found.push(record);
    }
    return found.reverse();
  }

  /** How many records come before that sequence number. They are in log order. */
  #countBefore(candidates: readonly AuditRecord[], seq = Number.POSITIVE_INFINITY): number {
    let [from, until] = [0, candidates.length];
    while (from < until) {
      const middle = (from + until) >> 1;
      if ((candidates[middle]?.seq ?? 0) < seq) from = middle + 1;
      else until = middle;
    }
    return from;
  }
}

function formatAnswer(answer: AuditAnswer): string {
  if (answer.kind === "nothing") return `${answer.message} ${answer.hint}\n`;
  const rows = answer.rows.map(
    ({ at, request, text }) =>
      `${plainTime(at)}  ${plainText(text)}${request === null || answer.kind === "story" ? "" : ` ${request}`}\n`,
  );
  const { isMore, without = [] } = answer;
  const notes = [
    ...(isMore ? ["There are more. To see them, use --limit N.\n"] : []),
    ...(without.length === 0 ? [] : [`The audit log has nothing about ${without.join(", ")}.\n`]),
  ];
  return [...rows, ...notes].join("");
}
