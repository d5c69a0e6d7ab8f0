// Searches the audit log by request, by event code, and by the names of people, verbs and objects.

import type { RequestId } from "../../core/ids.ts";
import { textAt } from "../../core/json/json.ts";
import type { Text } from "../../core/messages/message.ts";
import type { AuditAnswer, AuditQuestion, AuditRow } from "../../core/ports/requests.ts";
import type { AuditFilter, AuditRecord } from "../../core/records/audit.ts";
import { nearest } from "../../core/text/nearest.ts";
import { type AuditActivity, activityClause, isActivity } from "./activity.ts";
import { lowerFirst, Names, say } from "./phrases.ts";
import { collectNames, matchesAnyName, resultKeywords } from "./search-names.ts";
import { renderClause, sentence } from "./sentence.ts";
import { maxRequestRecords, pageFilter, pageSize, parseTerms, type SearchTerms, timeRange } from "./terms.ts";
import { matchesPeople } from "./votes.ts";

export type ListRecords = (filter: AuditFilter) => Promise<readonly AuditRecord[]>;

/** The maximum number of records scanned for one interactive search. */
const maxScanned = 50_000;

const searchHint =
  "Search by namespace, object, verb, person, result, request or event code; payments* also finds payments-api, and --since 30d looks at the last 30 days.";

export async function searchRecords(
  list: ListRecords,
  question: AuditQuestion,
  max = maxScanned,
): Promise<AuditAnswer> {
  const terms = parseTerms(question.words);
  const [request, ...others] = terms.requests;
  const isHistory =
    others.length === 0 && terms.codes.length === 0 && terms.names.length === 0 && question.people === undefined;
  return request !== undefined && isHistory
    ? requestHistory(list, request, question)
    : new Search(list, terms, question).run(max);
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

/** A mention is picked from a list, so it has no typo, and a similar id is another person. */
const isSlackId = (word: string): boolean => /^[UW][A-Z0-9]{4,}$/.test(word);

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
      const records = await this.#list(pageFilter(this.#terms, this.#question, beforeSeq));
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
      const all = byRequest.get(request) ?? [record];
      const isOwnRow = this.#terms.codes.length > 0 || this.#isOfNamedShell(record);
      if (isOwnRow) this.#addIfMatching(record, [record, ...(request === null ? [] : all.slice(0, 1))], all);
      else if (request === null) {
        if (isActivity(record)) this.#addIfMatching(record, all);
      } else if (!this.#seenRequests.has(request)) {
        this.#seenRequests.add(request);
        this.#addIfMatching(all[0] ?? record, all);
      }
    }
  }

  /** A shell's records belong to its grant, whose row says nothing about them. */
  #isOfNamedShell({ details }: AuditRecord): boolean {
    const shell = textAt(details, "shell");
    return shell !== "" && this.#terms.names.some((name) => name.toLowerCase() === shell);
  }

  /** `all` are the records of the whole request. */
  #addIfMatching(first: AuditRecord, records: readonly AuditRecord[], all = records): void {
    const names = collectNames(records);
    for (const name of names) this.#seenNames.add(name);
    if (!this.#terms.names.every((word) => matchesAnyName(names, word)) || !matchesPeople(all, this.#question)) return;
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
    const people = Object.values({ ...this.#question.people }).filter((name) => name !== "*" && !isSlackId(name));
    const unknown = [...names, ...people].filter((word) => !isKnown(word));
    const [word] = unknown;
    if (word !== undefined && isSlackId(word))
      return { kind: "nothing", message: `${subject} is about the Slack account ${word}.`, hint: searchHint };

    const suggestions = unknown
      .filter((word) => !isSlackId(word))
      .flatMap((word) => nearest(word, [...this.#seenNames, ...resultKeywords, "verify"], 2));
    const message = word !== undefined ? `${subject} is about “${word}”.` : "No entry matches.";
    return {
      kind: "nothing",
      message,
      hint: suggestions.length > 0 ? `Did you mean ${suggestions.join(" or ")}?` : searchHint,
    };
  }
}
