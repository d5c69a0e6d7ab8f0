// Makes the API calls for one repository.
// A failed read is thrown as `Refused`, and `catchRefusal` turns it back into a value.

import { at, type Json } from "../../../core/json/json.ts";
import { tryJson } from "../../../core/json/read-json.ts";
import type { HostAnswer } from "../../../core/ports/git.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { serverErrorMessage } from "../../https/error-message.ts";
import type { JsonAnswer, JsonApi, JsonRequest } from "../../https/json.ts";
import { notUnderstood, parseAnswer, parseOrRefuse, type Schema } from "../answer-schema.ts";
import type { Credential } from "../github-app.ts";
import { type Polling, sendPoll } from "./polling.ts";
import * as schemas from "./schemas.ts";
import type { HostedSettings } from "./settings.ts";

export class Refused extends Error {
  readonly refusal: Refusal;

  constructor(refusal: Refusal) {
    super(refusal.message);
    this.refusal = refusal;
  }
}

export async function catchRefusal<T>(work: () => Promise<T>): Promise<T | Refusal> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof Refused) return error.refusal;
    throw error;
  }
}

export interface Connection {
  readonly api: JsonApi;
  readonly credential: Credential;
  /** The repository. */
  readonly name: string;
  readonly settings: HostedSettings;
  /** The deadline of all calls. */
  readonly signal?: AbortSignal;
  readonly polling?: Polling;
}

type Query = Readonly<Record<string, string>>;

export interface PagingOptions {
  /** The list's key in the answer. Default: the answer is the list. */
  readonly key?: string;
  readonly query?: Query;
  readonly maxPages?: number;
}

interface Write extends Pick<JsonRequest, "method" | "path" | "body"> {
  /** Matches "STATUS MESSAGE" responses that mean that the state is not as the caller expected. */
  readonly moved?: RegExp;
}

interface WriteWithValue<Answer, T> extends Write {
  /** Returns null if the answer does not show that the write was done. */
  readonly value: (answer: Answer) => T | null;
}

/** A comparison comes with its diffs, and a blob as Base64. */
const maxBytes = 16_000_000;
/** A host runs Git and its hooks before it answers. */
const timeoutMs = 30_000;
const maxArchiveBytes = 100_000_000;
const archiveTimeoutMs = 120_000;

export class Calls {
  readonly api: JsonApi;
  readonly name: string;
  readonly settings: HostedSettings;
  readonly #connection: Connection;
  readonly #basePath: string;
  readonly #pageSize: Query;

  /** `basePath` is the repository's path in the API. `pageSize` is the query that asks for full pages. */
  constructor(connection: Connection, basePath: string, pageSize: Query = { per_page: "100" }) {
    this.api = connection.api;
    this.name = connection.name;
    this.settings = connection.settings;
    this.#connection = connection;
    this.#basePath = basePath;
    this.#pageSize = pageSize;
  }

  async send(request: JsonRequest): Promise<JsonAnswer> {
    const { credential, signal, polling } = this.#connection;
    const client = await this.#client();
    const whole = { ...request, path: this.#basePath + request.path, maxBytes, timeoutMs, ...(signal && { signal }) };
    const answer = await (polling === undefined ? client.send(whole) : sendPoll(client, whole, polling));
    if (answer.status === 401) credential.forget?.();
    if (answer.kind !== "refused" || answer.status !== 403 || !answer.says) return answer;
    // GitHub's hourly limit is a 403 without Retry-After.
    if (/rate limit/i.test(answer.says)) return { ...answer, refusal: this.api.unreachable("it is asked too often") };
    return { ...answer, refusal: this.api.message(`${answer.why} (${answer.says})`) };
  }

  /** Returns null for a 404. */
  async find<T>(schema: Schema<T>, path: string, query: Query = {}): Promise<T | null> {
    const body = await this.#get(path, query);
    return body === null ? null : this.parse(schema, body);
  }

  /** Returns null also if the host hides it from the bot's role, or has it only in another edition. */
  async findIfAllowed<T>(schema: Schema<T>, path: string, query: Query = {}): Promise<T | null> {
    const answer = await this.send({ method: "GET", path, query });
    if (answer.kind === "refused" && answer.refusal.code === "target-unreachable") throw new Refused(answer.refusal);
    if (answer.kind !== "answer" || answer.status === 404 || answer.body === null) return null;
    return this.parse(schema, answer.body);
  }

  async read<T>(schema: Schema<T>, path: string, query: Query = {}): Promise<T> {
    const found = await this.find(schema, path, query);
    if (found === null) throw this.#missing(path);
    return found;
  }

  /** Yields the items of all pages. A list that is longer is refused, unless `maxPages` cuts it. */
  async *each<T>(list: Schema<readonly T[]>, path: string, paging: PagingOptions = {}): AsyncGenerator<T> {
    const { key, query, maxPages } = paging;
    for (let page = 1; page <= (maxPages ?? 100); page += 1) {
      const body = await this.#get(path, { ...query, ...this.#pageSize, page: String(page) });
      if (body === null) throw this.#missing(path);

      const items = await this.parse(list, body, key === undefined ? [] : [key]);
      yield* items;
      // Gitea's admin can lower the size of a page, so only an empty one is surely the last.
      if (items.length < Number(this.#pageSize.per_page ?? 1)) return;
    }
    if (maxPages === undefined) throw new Refused(this.api.message(`${path} of ${this.name} is too long to read`));
  }

  async all<T>(list: Schema<readonly T[]>, path: string, paging?: PagingOptions): Promise<readonly T[]> {
    const all: T[] = [];
    for await (const item of this.each(list, path, paging)) all.push(item);
    return all;
  }

  async parse<T>(schema: Schema<T>, body: Json, from: readonly string[] = []): Promise<T> {
    const parsed = await parseOrRefuse(this.api, schema, body, from);
    if (isRefusal(parsed)) throw new Refused(parsed);
    return parsed;
  }

  /** Returns null for a repository without branches. */
  async defaultBranch(): Promise<string | null> {
    return (await this.read(schemas.defaultBranch, "")).default_branch;
  }

  /** Content that the host leaves out gives no bytes, which the check against the blob's id refuses. */
  async base64(path: string): Promise<Buffer> {
    const { content } = await this.read(schemas.blob, path);
    return content === null ? Buffer.alloc(0) : Buffer.from(content, "base64");
  }

  /** One redirect is followed. Only the configured server gets the credential. */
  async download(path: string): Promise<Buffer> {
    const client = await this.#client();
    const limits = { maxBytes: maxArchiveBytes, timeoutMs: archiveTimeoutMs };
    const url = new URL(`${client.base.href.replace(/\/+$/, "")}${this.#basePath}${path}`);
    let response = await client.file(url, limits);
    const next = isRefusal(response) || response.location === null ? null : URL.parse(response.location, url.href);
    if (next !== null && [url.protocol, "https:"].includes(next.protocol))
      response = await client.file(next, { ...limits, as: next.origin === url.origin ? "bot" : "nobody" });
    if (isRefusal(response)) throw new Refused(response);
    if (response.status === 404) throw this.#missing(path);
    if (response.status !== 200)
      throw new Refused(response.refusal ?? this.api.message(`it answered ${response.status}`));
    return response.bytes;
  }

  /** Never retries. Gives the body of the answer unread, so a status of success is enough for `done`. */
  async write({ moved, ...request }: Write): Promise<HostAnswer<Json>> {
    const answer = await this.send(request);
    if (answer.kind === "unknown") return { kind: "unknown", message: answer.says };
    if (answer.kind === "answer") {
      if (answer.status === 404) return { kind: "refused", refusal: this.#missing(request.path).refusal };
      return { kind: "done", value: answer.body };
    }
    // GitLab answers 400 when its storage timed out, which may have done the work.
    if (/deadline exceeded/i.test(answer.says ?? "")) return this.unknown("it timed out");
    // GitHub says only "Validation Failed", and gives the reason in a list.
    const detail = serverErrorMessage(at(tryJson(answer.text ?? ""), "errors", 0) ?? null, "");
    if (moved?.test(`${answer.status} ${answer.says} ${detail}`))
      return { kind: "moved", message: detail || answer.says || answer.why };
    return { kind: "refused", refusal: detail === "" ? answer.refusal : this.api.message(detail) };
  }

  /** The host may have done a write whose answer does not fit, so its outcome is unknown, and never refused. */
  async writeAndRead<Answer, T>(schema: Schema<Answer>, write: WriteWithValue<Answer, T>): Promise<HostAnswer<T>> {
    const { value, ...request } = write;
    const answer = await this.write(request);
    if (answer.kind !== "done") return answer;

    const parsed = await parseAnswer(schema, answer.value);
    if (parsed.kind === "mismatch") return this.unknown(parsed.why);

    const result = value(parsed.value);
    return result === null ? this.unknown(notUnderstood) : { kind: "done", value: result };
  }

  unknown(why: string): HostAnswer<never> {
    return { kind: "unknown", message: `${this.api.system}: ${why}` };
  }

  notUnderstood(): Refused {
    return new Refused(this.api.notUnderstood());
  }

  /** Returns null for a 404. */
  async #get(path: string, query: Query): Promise<Json | null> {
    const answer = await this.send({ method: "GET", path, query });
    if (answer.status === 404) return null;
    if (answer.kind === "refused") throw new Refused(answer.refusal);
    if (answer.kind === "unknown" || answer.body === null) throw this.notUnderstood();
    return answer.body;
  }

  #missing(path: string): Refused {
    const subject = path === "" ? `repository ${this.name}` : `${path.slice(1)} in ${this.name}`;
    const hint = "Ask whoever runs it whether that exists, and whether the bot's credential may see it.";
    return new Refused(refuse("no-such-target", `${this.api.system} shows no ${subject}.`, hint));
  }

  async #client(): Promise<JsonApi> {
    const client = await this.#connection.credential.client();
    if (isRefusal(client)) throw new Refused(client);
    return client;
  }
}

/** Encodes a branch or a file for a path in which its slashes stay. */
export const encodePath = (name: string): string => name.split("/").map(encodeURIComponent).join("/");
