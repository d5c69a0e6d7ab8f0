// Shares a cluster read for one second among callers who may read it, so that only one of them calls the cluster.
// Only `diagnose` and `status` use it. A plan, and whatever is read for a write, never does.

import type { Access } from "../../core/kube/access.ts";
import { accessOfRead } from "../../core/kube/call-access.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { LogQuery, LogText } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Http } from "./api.ts";
import type { CurrentAccess } from "./current-access.ts";

/** Counted from the start of the request. */
const maxAgeMs = 1_000;
/** The limit for the whole cache. The oldest entry is dropped first. */
const maxCacheBytes = 64 * 2 ** 20;

interface CachedRead {
  readonly answer: Promise<unknown>;
  readonly at: number;
  /** 0 until the answer has arrived. */
  bytes: number;
}

interface SharedRead<T> {
  /** Identifies the request and the type of its answer. */
  readonly key: string;
  /** The permissions that the read needs. */
  readonly accesses: readonly Access[];
  readonly ask: () => Promise<T>;
  /** Returns null for an answer that must not be shared: a refusal, or a fault that may be over. */
  readonly bytesOf: (answer: T) => number | null;
}

export class SharedReads {
  readonly #clock: Clock;
  readonly #cache = new Map<string, CachedRead>();
  #bytes = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** `rights` is null for the bot's own account, whose reads are not shared with people. */
  of(rights: CurrentAccess | null): CallerReads {
    const read = <T>(sharedRead: SharedRead<T>): Promise<T> => this.#read(rights, sharedRead);
    return {
      through: (http) => ({
        open: (request) => http.open(request),
        upgrade: (request) => http.upgrade(request),
        send(request) {
          const access = accessOfRead(request.path);
          if (request.method !== "GET" || request.signal !== undefined || ["", "secrets"].includes(access.resource))
            return http.send(request);
          return read({
            key: JSON.stringify(["answer", request.path, request.query, request.accept]),
            accesses: [access],
            ask: () => http.send(request),
            bytesOf: (answer) =>
              answer.kind === "answer" && [200, 404].includes(answer.status) ? answer.text.length : null,
          });
        },
      }),
      log(query, ask) {
        const pod = { verb: "get", group: "", resource: "pods", namespace: query.namespace, name: query.pod };
        return read({
          key: JSON.stringify(["log", query]),
          accesses: [pod, { ...pod, subresource: "log" }],
          ask,
          bytesOf: (log) => (isRefusal(log) ? null : log.text.length),
        });
      },
    };
  }

  /** Clears the cache: after a change is reported as done, nobody may be shown older data. */
  forget(): void {
    this.#cache.clear();
    this.#bytes = 0;
  }

  /** A caller whose permission is missing or unknown calls the cluster itself, and gets the reason from there. */
  async #read<T>(rights: CurrentAccess | null, { key, accesses, ask, bytesOf }: SharedRead<T>): Promise<T> {
    const cacheKey = `${rights === null ? "bot" : "people"} ${key}`;
    const recent = this.#findFresh(cacheKey);
    if (recent === null) return await this.#store(cacheKey, ask(), bytesOf);
    for (const access of accesses) if (rights !== null && !(await rights.allowed(access))) return await ask();
    // The key identifies the request, and so also the type of its answer.
    const answer = (await recent.answer) as T;
    return bytesOf(answer) === null ? await ask() : answer;
  }

  #findFresh(cacheKey: string): CachedRead | null {
    const recent = this.#cache.get(cacheKey);
    const ageMs = recent === undefined ? -1 : this.#clock.now() - recent.at;
    // The age is negative after the clock was put back. The entry counts as expired then.
    return recent === undefined || ageMs < 0 || ageMs >= maxAgeMs ? null : recent;
  }

  async #store<T>(cacheKey: string, answer: Promise<T>, bytesOf: SharedRead<T>["bytesOf"]): Promise<T> {
    this.#drop(cacheKey);
    const recent: CachedRead = { answer, at: this.#clock.now(), bytes: 0 };
    this.#cache.set(cacheKey, recent);
    const isKept = (): boolean => this.#cache.get(cacheKey) === recent;
    void this.#clock.wait(maxAgeMs).then(() => isKept() && this.#drop(cacheKey));
    const found = await answer;
    if (!isKept()) return found;
    recent.bytes = bytesOf(found) ?? 0;
    this.#bytes += recent.bytes;
    for (const oldest of this.#cache.keys()) {
      if (this.#bytes <= maxCacheBytes) break;
      this.#drop(oldest);
    }
    return found;
  }

  #drop(cacheKey: string): void {
    this.#bytes -= this.#cache.get(cacheKey)?.bytes ?? 0;
    this.#cache.delete(cacheKey);
  }
}

export interface CallerReads {
  /** Wraps a caller's HTTP layer so that a GET may be served from the cache. Secrets never are. */
  through(http: Http): Http;
  log(query: LogQuery, ask: () => Promise<LogText | Refusal>): Promise<LogText | Refusal>;
}
