// API client for a Trino or Presto coordinator. It sends no SQL, which would wait in the queue that it asks about.
import { type Json, numberAt, textAt } from "../../core/json/json.ts";
import type { SendOutcome } from "../../core/ports/effects.ts";
import type { Load, QueryEngine } from "../../core/ports/query-engine.ts";
import { isRefusal, type Refusal, withHint } from "../../core/refusal.ts";
import { oneLine } from "../../core/text/one-line.ts";
import type { JsonAnswer, JsonApi } from "../https/json.ts";
import { parseQuery, type Query } from "./query.ts";
import type { Settings } from "./settings.ts";

/**
 * The API differences between Trino and Presto. Source: QueryResource.java, QueryState.java and
 * ClusterStatsResource.java of both projects.
 */
interface Dialect {
  readonly product: string;
  readonly userHeader: string;
  /** In the order in which a query passes them. The server answers 500 to a state that it does not know. */
  readonly queuedStates: readonly string[];
  /** The path that reports the active workers. Trino has it only behind the login of its web UI. */
  readonly statsPath: string | null;
}

const runningStates = ["DISPATCHING", "PLANNING", "STARTING", "RUNNING", "FINISHING"] as const;

const dialects = {
  trino: {
    product: "Trino",
    userHeader: "x-trino-user",
    queuedStates: ["QUEUED", "WAITING_FOR_RESOURCES"],
    statsPath: null,
  },
  presto: {
    product: "Presto",
    userHeader: "x-presto-user",
    queuedStates: ["WAITING_FOR_PREREQUISITES", "QUEUED", "WAITING_FOR_RESOURCES"],
    statsPath: "/v1/cluster",
  },
} as const satisfies Record<string, Dialect>;

export type QueryStatus =
  | { readonly kind: "active"; readonly query: Query }
  | { readonly kind: "killed" | "finished" | "unknown" }
  | { readonly kind: "failed"; readonly error: string };

export interface Coordinator extends QueryEngine {
  /** Returns the queued and running queries that the engine lets the bot's user see. */
  active(): Promise<readonly Query[] | Refusal>;
  queryState(id: string): Promise<QueryStatus | Refusal>;
  /** The query's client receives `message`. */
  kill(id: string, message: string, deadlineMs: number): Promise<SendOutcome>;
}

interface Connection {
  readonly api: JsonApi;
  readonly dialect: Dialect;
  readonly user: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** The timeout for all calls of one lookup: a resize must not wait long for an engine that hangs. */
const timeoutMs = 6_000;
/** A list has no pages, and holds the whole SQL of each query. */
const maxBytes = 32_000_000;

export function openCoordinator(api: JsonApi, { engine, user, workers, acceptableWaitMs }: Settings): Coordinator {
  const dialect = dialects[engine];
  const connection = { api, dialect, user, headers: { [dialect.userHeader]: user } };
  return {
    product: dialect.product,
    workers,
    acceptableWaitMs,
    active: () => listActive(connection, AbortSignal.timeout(timeoutMs)),
    load: () => readLoad(connection, AbortSignal.timeout(timeoutMs)),
    queryState: (id) => readQueryStatus(connection, id),
    kill: (id, message, deadlineMs) => kill(connection, { id, message }, AbortSignal.timeout(deadlineMs)),
  };
}

/**
 * Lists state by state, since the whole list also holds all that ended in the last 15 minutes. It goes in lifecycle
 * order, so a query that advances meanwhile is seen twice and never missed.
 */
async function listActive(connection: Connection, signal: AbortSignal): Promise<readonly Query[] | Refusal> {
  const { api, dialect, headers } = connection;
  const found = new Map<string, Query>();
  for (const state of [...dialect.queuedStates, ...runningStates]) {
    const answer = await api.send({ method: "GET", path: "/v1/query", query: { state }, headers, signal, maxBytes });
    if (answer.kind !== "answer") return toRefusal(connection, answer);
    if (answer.status === 404) return api.message(`its address is not that of a ${dialect.product} coordinator`);
    const list = answer.body;
    if (!Array.isArray(list)) return api.notUnderstood();
    for (const info of (list as readonly Json[]).filter((entry) => !isOver(entry))) {
      const query = parseQuery(info, dialect.queuedStates);
      if (query === null) return api.notUnderstood();
      found.set(query.id, query);
    }
  }
  return [...found.values()];
}

async function readLoad(connection: Connection, signal: AbortSignal): Promise<Load | Refusal> {
  const { api, dialect, headers } = connection;
  const queries = await listActive(connection, signal);
  if (isRefusal(queries)) return queries;
  const stats = dialect.statsPath === null ? null : await api.read(dialect.statsPath, { headers, signal });
  // The queue is worth reporting without the worker count.
  const workers = isRefusal(stats) ? -1 : numberAt(stats, -1, "activeWorkers");
  const queued = queries.filter(({ isQueued }) => isQueued);
  return {
    running: queries.length - queued.length,
    queued: queued.length,
    longestWaitMs: Math.max(0, ...queued.map(({ elapsedMs }) => elapsedMs)),
    memoryBytes: queries.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0),
    activeWorkers: workers < 0 ? null : workers,
  };
}

/**
 * Checks the lists first, because a large query's own page has megabytes. The lists hide what the bot may not see, so
 * only that page proves that the query ended.
 */
async function readQueryStatus(connection: Connection, id: string): Promise<QueryStatus | Refusal> {
  const { api, dialect, headers } = connection;
  const queries = await listActive(connection, AbortSignal.timeout(timeoutMs));
  // An overloaded engine may not deliver its lists, and that is when a query must be killed.
  const listed = isRefusal(queries) ? undefined : queries.find((entry) => entry.id === id);
  if (listed !== undefined) return { kind: "active", query: listed };
  const answer = await api.send({ method: "GET", path: `/v1/query/${id}`, headers, maxBytes });
  if (answer.kind === "refused") return answer.status === 410 ? { kind: "unknown" } : toRefusal(connection, answer);
  if (answer.kind === "unknown" || textAt(answer.body, "queryId") !== id) return api.notUnderstood();
  if (isOver(answer.body)) return finalStatus(answer.body);
  const query = parseQuery(answer.body, dialect.queuedStates);
  return query === null ? api.notUnderstood() : { kind: "active", query };
}

/** The engine answers 500 with a Java stack where the credential may not act as the user. */
function toRefusal({ api, user }: Connection, answer: Exclude<JsonAnswer, { kind: "answer" }>): Refusal {
  if (/Access Denied: (?:User .* cannot impersonate|Principal .* cannot become) user/.test(answer.text ?? ""))
    return withHint(
      "Set `user` to the credential's user.",
      api.message(`its credential may not act as the user ${user}`),
    );
  if (answer.kind === "unknown") return api.notUnderstood();
  if (answer.refusal.cause === "answer-too-large")
    return withHint("Find the query in the engine's own web UI. `/ops kill query ID` still works.", answer.refusal);
  return answer.status === 500 ? api.unreachable("it answered 500") : answer.refusal;
}

function finalStatus(info: Json): QueryStatus {
  if (textAt(info, "state") === "FINISHED") return { kind: "finished" };
  // Use only the error's name, because its message may quote the query's values.
  const error = oneLine(textAt(info, "errorCode", "name"), 60) || "no error code";
  return error === "ADMINISTRATIVELY_KILLED" ? { kind: "killed" } : { kind: "failed", error };
}

async function kill(
  { api, headers }: Connection,
  { id, message }: { readonly id: string; readonly message: string },
  signal: AbortSignal,
): Promise<SendOutcome> {
  const answer = await api.send({ method: "PUT", path: `/v1/query/${id}/killed`, body: message, headers, signal });
  const refused = (why: string): SendOutcome => ({ kind: "refused", refusal: api.message(why) });
  if (answer.kind === "answer")
    return answer.status === 404 ? refused("it has no API to kill a query") : { kind: "done" };
  if (answer.status === 409) return refused("the query has already ended");
  return answer.status === 410 ? refused("it no longer knows the query") : answer;
}

const isOver = (info: Json): boolean => ["FINISHED", "FAILED"].includes(textAt(info, "state"));
