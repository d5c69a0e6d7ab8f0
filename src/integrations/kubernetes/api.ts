// A JSON client for the Kubernetes API that calls as one identity and turns error statuses into refusals.
import type { Json } from "../../core/json/json.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Answer } from "./answer.ts";
import { type CallerIdentity, type Impersonation, impersonationHeaders } from "./impersonate.ts";
import { KnownSpecs } from "./known-specs.ts";
import { toRefusal, unreachable } from "./refusals.ts";
import type { ApiRequest, ClusterHttp, NoAnswer, Stream } from "./request.ts";
import type { Upgraded } from "./upgrade.ts";

/** Timeouts and delays, in ms. Tests pass shorter ones. */
export interface Timing {
  /** A read must be answered within this. */
  readonly callMs: number;
  /** A watch that is silent for this long counts as dead. The server is asked to end it sooner. */
  readonly silentMs: number;
  /** The first wait after a failure; doubled up to `maxBackOffMs`. */
  readonly backOffMs: number;
  readonly maxBackOffMs: number;
  /** How long discovery results are cached. */
  readonly discoveryMs: number;
}

export const defaultTiming: Timing = {
  callMs: 10_000,
  silentMs: 150_000,
  backOffMs: 500,
  maxBackOffMs: 30_000,
  discoveryMs: 60_000,
};

export type Http = Pick<ClusterHttp, "send" | "open" | "upgrade"> & { readonly specs?: KnownSpecs };

/** Makes calls as one identity. `as` returns a client for another. */
export class Api {
  readonly cluster: string;
  readonly timing: Timing;
  readonly who: CallerIdentity;
  readonly specs: KnownSpecs;
  readonly #http: Http;

  constructor(cluster: string, http: Http, timing: Timing, who: CallerIdentity = null, specs = http.specs) {
    this.cluster = cluster;
    this.timing = timing;
    this.who = who;
    this.specs = specs ?? new KnownSpecs();
    this.#http = http;
  }

  as(who: CallerIdentity): Api {
    return new Api(this.cluster, this.#http, this.timing, who, this.specs);
  }

  /** Returns a client for the same identity, with its HTTP layer wrapped by `wrap`. */
  through(wrap: (http: Http) => Http): Api {
    return new Api(this.cluster, wrap(this.#http), this.timing, this.who, this.specs);
  }

  /** Returns a response of any status. Sends nothing if the caller has no identity in this cluster. */
  async send(request: ApiRequest): Promise<Answer | NoAnswer | Refusal> {
    return isRefusal(this.who)
      ? this.who
      : orRefusal(await this.#http.send(this.#withImpersonation(this.who, request)));
  }

  /** Like `send`, for a change. `check` runs again if the call had to wait for its credential. */
  async sendChecked<Why>(
    request: ApiRequest,
    check: (() => Promise<Why | null>) | undefined,
  ): Promise<Answer | NoAnswer | Refusal | { readonly kind: "not-sent"; readonly why: Why }> {
    let why = null as Why | null;
    const mayStillSend = async (): Promise<boolean> => {
      why = (await check?.()) ?? null;
      return why === null;
    };
    const answer = await this.send({ ...request, mayStillSend });
    return why === null ? answer : { kind: "not-sent", why };
  }

  /** Like `send`, but streams the body. */
  async open(request: ApiRequest): Promise<Stream | NoAnswer | Refusal> {
    return isRefusal(this.who)
      ? this.who
      : orRefusal(await this.#http.open(this.#withImpersonation(this.who, request)));
  }

  /** Like `send`, but asks for a WebSocket, and is never sent twice. */
  async upgrade(request: ApiRequest): Promise<Upgraded | Answer | NoAnswer | Refusal> {
    return isRefusal(this.who)
      ? this.who
      : orRefusal(await this.#http.upgrade(this.#withImpersonation(this.who, request)));
  }

  #withImpersonation(who: Impersonation | null, request: ApiRequest): ApiRequest {
    return { ...request, headers: { ...request.headers, ...impersonationHeaders(who, request.requestId ?? null) } };
  }

  /** Returns null for a 404. */
  async get(
    path: string,
    query: Readonly<Record<string, string>> = {},
    accept?: string,
  ): Promise<Json | null | Refusal> {
    const request: ApiRequest = { method: "GET", path, query, deadlineMs: this.timing.callMs };
    const answer = await this.send(accept === undefined ? request : { ...request, accept });
    if (!isRefusal(answer) && answer.kind === "answer" && answer.status === 404) return null;
    return this.bodyOf(answer, path);
  }

  /** Returns the body of a successful answer, and a refusal for anything else. */
  bodyOf(answer: Answer | NoAnswer | Refusal, path: string): Json | Refusal {
    if (isRefusal(answer)) return answer;
    if (answer.kind === "no-answer") return unreachable(this.cluster, answer);
    if (answer.status < 200 || answer.status > 299) return toRefusal(this.cluster, answer, path);
    return answer.body === undefined ? unreachable(this.cluster, answer) : answer.body;
  }
}

function orRefusal<T extends Answer | Stream | Upgraded>(answer: T | NoAnswer): T | NoAnswer | Refusal {
  return answer.kind === "no-answer" ? (answer.refusal ?? answer) : answer;
}
