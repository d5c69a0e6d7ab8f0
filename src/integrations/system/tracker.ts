// Shared code of the issue trackers: their configuration, escaping of ticket text, and reading of responses.

import type { Config } from "../../core/config/config.ts";
import type { TrackerSettings } from "../../core/config/tracker.ts";
import type { Json } from "../../core/json/json.ts";
import type { Ticket, TicketDraft, Tracker } from "../../core/ports/tracker.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { typedLine } from "../../core/text/one-line.ts";
import type { JsonAnswer, JsonApi } from "../https/json.ts";
import { parseAnswer, parseOrRefuse, type Schema } from "./answer-schema.ts";
import type { ConfiguredServer } from "./define.ts";

export function defineTracker(name: string, title: string, kinds: readonly TrackerSettings["kind"][]) {
  return {
    name,
    title,
    configured({ incidents: { tracker } }: Config): readonly ConfiguredServer<TrackerSettings>[] {
      if (tracker === undefined || !kinds.includes(tracker.kind)) return [];
      const { url, auth, tokenEnv = null, caFile = null, allowPrivateNetwork: privateAddresses, ...settings } = tracker;
      const called = `tracker ${title}`;
      return [{ name, title, called, url, tokenEnv, auth, caFile, privateAddresses, clusters: [], settings }];
    },
    examine: (port: Tracker) => port.examine(),
    tracker: (port: Tracker) => port,
  };
}

/** A title can't be quoted, and GitLab finds mentions and references in it. Trackers take 255 characters. */
export const plainTitle = (title: string): string =>
  typedLine(title.replaceAll("@", "＠").replaceAll(/[#!](?=\d)/g, "$& "), 200);

/** In a code block nothing is markup. The indent keeps a line from closing the block and from being a quick action. */
export function toMarkdown({ lines, marker }: TicketDraft): string {
  return ["```text", ...lines.map((line) => `    ${typedLine(line, 2_000)}`), "```", "", marker].join("\n");
}

export async function readCreatedTicket(
  api: JsonApi,
  answer: JsonAnswer,
  read: (body: Json) => Ticket | null | Promise<Ticket | null>,
): Promise<Ticket | Refusal | "unknown"> {
  if (answer.kind === "unknown") return "unknown";
  if (answer.kind === "refused") return answer.refusal;
  return answer.status === 404 ? api.hasNo("such project") : ((await read(answer.body)) ?? "unknown");
}

export async function mustRead(
  api: JsonApi,
  path: string,
  subject: string,
  query: Readonly<Record<string, string>> = {},
): Promise<Json | Refusal> {
  return (await api.read(path, { query })) ?? api.hasNo(subject);
}

export async function mustParse<T>(
  api: JsonApi,
  schema: Schema<T>,
  path: string,
  subject: string,
): Promise<T | Refusal> {
  const body = await mustRead(api, path, subject);
  return isRefusal(body) ? body : parseOrRefuse(api, schema, body);
}

/** The address goes into a link. */
export const ticketUrlPattern = /^https?:\/\/[^\s<>|]+$/;

/** Returns null for an answer that does not fit. The ticket may exist all the same. */
export async function parseCreated<T>(
  schema: Schema<T>,
  body: Json,
  toTicket: (issue: T) => Ticket,
): Promise<Ticket | null> {
  const created = await parseAnswer(schema, body);
  return created.kind === "parsed" ? toTicket(created.value) : null;
}

const perPage = 50;
const maxPages = 20;

interface IssueList<T> {
  readonly schema: Schema<readonly T[]>;
  readonly path: string;
  readonly query: Readonly<Record<string, string>>;
}

/** Reads the list itself, because labels may be dropped and search lags. `read` answers null for other issues. */
export async function findTicketInList<T>(
  api: JsonApi,
  { schema, path, query }: IssueList<T>,
  read: (issue: T) => Ticket | null,
): Promise<Ticket | Refusal | null> {
  for (let page = 1; page <= maxPages; page += 1) {
    const body = await mustRead(api, path, "such project", { ...query, per_page: `${perPage}`, page: `${page}` });
    const issues = isRefusal(body) ? body : await parseOrRefuse(api, schema, body);
    if (isRefusal(issues)) return issues;

    const found = issues.map(read).find((ticket) => ticket !== null) ?? null;
    if (found !== null || issues.length < perPage) return found;
  }
  return api.unreachable(`it has more than ${perPage * maxPages} recent issues to look through`);
}
