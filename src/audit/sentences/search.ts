// Searches the audit log by request, by event code, and by the names of people, verbs and objects.

import { parseRequestId, type RequestId } from "../../core/ids.ts";
import { textAt } from "../../core/json/json.ts";
import type { Text } from "../../core/messages/message.ts";
import type { AuditAnswer, AuditQuestion, AuditRow } from "../../core/ports/requests.ts";
import { type AuditCode, type AuditFilter, type AuditRecord, auditCodes } from "../../core/records/audit.ts";
import { nearest } from "../../core/text/nearest.ts";
import { type AuditActivity, activityClause, isActivity } from "./activity.ts";
import { lowerFirst, Names, say } from "./phrases.ts";
import { collectNames, matchesAnyName, resultKeywords } from "./search-names.ts";
import { renderClause, sentence } from "./sentence.ts";

export type ListRecords = (filter: AuditFilter) => Promise<readonly AuditRecord[]>;

/** Records per page, newest first. */
const pageSize = 500;
/** The maximum number of records scanned for one interactive search. */
const maxScanned = 50_000;
/** A limit that is larger than any request's number of records. */
const maxRequestRecords = 100_000;

const searchHint =
  "Search by namespace, object, verb, person, result, request or event code; payments* also finds payments-api, and --since 30d looks at the last 30 days.";

interface SearchTerms {
  /** A record may match any of these. An empty list matches all. */
  readonly requests: readonly RequestId[];
  readonly codes: readonly AuditCode[];
  readonly names: readonly string[];
}

export async function searchRecords(
  list: ListRecords,
  question: AuditQuestion,
  max = maxScanned,
): Promise<AuditAnswer> {
  const terms = parseTerms(question.words);
  const [request, ...others] = terms.requests;
  const isHistory = others.length === 0 && terms.codes.length === 0 && terms.names.length === 0;
  return request !== undefined && isHistory
    ? requestHistory(list, request, question)
    : new Search(list, terms, question).run(max);
}

function parseTerms(words: string): SearchTerms {
  const all = words.split(/\s+/).filter((word) => word !== "");
  const codes = all.filter((word) => Object.hasOwn(auditCodes, word.toLowerCase()));
  const requests = all.flatMap((word) => (/^r-/i.test(word) ? (parseRequestId(word) ?? []) : []));
  const names = all.filter((word) => !codes.includes(word) && !(/^r-/i.test(word) && parseRequestId(word) !== null));
  return {
    requests: [...new Set(requests)],
    codes: codes.map((word) => word.toLowerCase() as AuditCode),
    names: names.map((name) => name.replace(/^@/, "")),
  };
}

/** Lists everything that happened to one request, in order. */
async function requestHistory(list: ListRecords, request: RequestId, question: AuditQuestion): Promise<AuditAnswer> {
  const all = await list({ request, limit: maxRequestRecords, ...timeRange(question) });
  const records = (await question.shown?.(all)) ?? all;
  const names = new Names();
  names.learn(records);
  const shown = records.filter((record, index) => !isRedundant(record, records.slice(index + 1)));
  const rows = shown.map((record) => ({ at: record.at, request, text: sentence(renderClause(record, names)) }));
  return rows.length === 0
    ? { kind: "nothing", message: `No entry is about ${request}.`, hint: searchHint }
    : { kind: "story", rows, isMore: false, lookedBackTo: null };
}

/** Hides the claim, and a write's intent if a later record gives its outcome. */
const isRedundant = (record: AuditRecord, later: readonly AuditRecord[]): boolean =>
  record.code === "execution.claimed" ||
  (record.code === "write.intended" &&
    record.outcome === "ok" &&
    later.some(
      ({ code: next, details }) => /^write\.(done|failed)$/.test(next) && details.object === record.details.object,
    ));

class Search {
  readonly #list: ListRecords;
  readonly #terms: SearchTerms;
  readonly #question: AuditQuestion;
  readonly #names = new Names();
  readonly #seenRequests = new Set<RequestId>();
  readonly #seenNames = new Set<string>();
  readonly #found: AuditActivity[] = [];

  constructor(list: ListRecords, terms: SearchTerms, question: AuditQuestion) {
    this.#list = list;
    this.#terms = terms;
    this.#question = question;
  }

  async run(max: number): Promise<AuditAnswer> {
    const { limit } = this.#question;
    let beforeSeq: number | undefined;
    let lookedBackTo: number | null = null;
    for (let scanned = 0; this.#found.length <= limit; scanned += pageSize) {
      const records = await this.#page(beforeSeq);
      await this.#collect((await this.#question.shown?.(records)) ?? records);
      const [oldest] = records;
      if (oldest === undefined || records.length < pageSize) break;
      if (scanned >= max) {
        lookedBackTo = oldest.at;
        break;
      }
      beforeSeq = oldest.seq;
    }
    if (this.#found.length === 0) return { ...this.#emptyAnswer(), ...(lookedBackTo !== null && { lookedBackTo }) };
    const shown = this.#found.slice(0, limit).toSorted((a, b) => b.at - a.at);
    const isMore = this.#found.length > limit;
    const without = isMore || lookedBackTo !== null ? [] : this.#missingRequests();
    return {
      kind: "found",
      rows: shown.map((action) => this.#row(action)),
      isMore,
      lookedBackTo,
      ...(without.length === 0 ? {} : { without }),
    };
  }

  /** The requested ids without records. Only for a search by request alone: other filters may hide one that exists. */
  #missingRequests(): readonly RequestId[] {
    const { requests, codes, names } = this.#terms;
    return codes.length > 0 || names.length > 0 ? [] : requests.filter((request) => !this.#seenRequests.has(request));
  }

  #page(beforeSeq: number | undefined): Promise<readonly AuditRecord[]> {
    const { codes, requests } = this.#terms;
    return this.#list({
      limit: pageSize,
      ...timeRange(this.#question),
      ...(codes.length === 0 ? {} : { codes }),
      ...(requests.length === 0 ? {} : { requests }),
      ...(beforeSeq === undefined ? {} : { beforeSeq }),
    });
  }

  /** Loads all records of a request, whichever of them matched. */
  async #collect(records: readonly AuditRecord[]): Promise<void> {
    this.#names.learn(records.toReversed());
    const ids = new Set(
      records.flatMap(({ request }) => (request === null || this.#seenRequests.has(request) ? [] : [request])),
    );
    const requestRecords = ids.size === 0 ? [] : await this.#list({ requests: [...ids], limit: maxRequestRecords });
    this.#names.learn(requestRecords);
    const byRequest = Map.groupBy(requestRecords, ({ request }) => request);
    for (const record of records.toReversed()) {
      const { request } = record;
      if (this.#terms.codes.length > 0)
        this.#addIfMatching(record, [record, ...(byRequest.get(request) ?? []).slice(0, 1)]);
      else if (request === null) {
        if (isActivity(record)) this.#addIfMatching(record, [record]);
      } else if (!this.#seenRequests.has(request)) {
        this.#seenRequests.add(request);
        const all = byRequest.get(request) ?? [record];
        this.#addIfMatching(all[0] ?? record, all);
      }
    }
  }

  #addIfMatching(first: AuditRecord, records: readonly AuditRecord[]): void {
    const names = collectNames(records);
    for (const name of names) this.#seenNames.add(name);
    if (!this.#terms.names.every((word) => matchesAnyName(names, word))) return;
    this.#found.push({ at: first.at, request: first.request, records });
  }

  #row({ at, request, records }: AuditActivity): AuditRow {
    const [first, created] = records;
    if (first === undefined) return { at, request, text: [] };
    if (this.#terms.codes.length === 0)
      return { at, request, text: sentence(activityClause({ at, request, records }, this.#names)) };
    const title = created === undefined || created.seq === first.seq ? "" : textAt(created.details, "title");
    const suffix: Text = title === "" ? [] : [`: ${lowerFirst(title)}`];
    return { at, request, text: sentence(say`${renderClause(first, this.#names)}${suffix}`) };
  }

  #emptyAnswer(): AuditAnswer {
    const { names, codes, requests } = this.#terms;
    const without = this.#missingRequests();
    if (without.length > 0)
      return { kind: "nothing", message: `No entry is about ${without.join(" or ")}.`, hint: searchHint };
    const subject = codes.length > 0 || requests.length > 0 ? "No such entry" : "No entry";
    const isKnown = (word: string) =>
      resultKeywords.includes(word.toLowerCase()) || matchesAnyName(this.#seenNames, word);
    const unknown = names.filter((word) => !isKnown(word));
    const suggestions = unknown.flatMap((word) => nearest(word, [...this.#seenNames, ...resultKeywords, "verify"], 2));
    const [word] = unknown;
    const message = word !== undefined ? `${subject} is about “${word}”.` : "No entry matches.";
    return {
      kind: "nothing",
      message,
      hint: suggestions.length > 0 ? `Did you mean ${suggestions.join(" or ")}?` : searchHint,
    };
  }
}

function timeRange({ since, until }: Pick<AuditQuestion, "since" | "until">): Pick<AuditFilter, "since" | "until"> {
  return { ...(since === undefined ? {} : { since }), ...(until === undefined ? {} : { until }) };
}
