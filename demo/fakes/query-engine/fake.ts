// A fake coordinator that answers as Trino does, or as Presto's sources say.

import { minuteMs } from "../../../src/core/time/duration.ts";
import type { Settings } from "../../../src/integrations/query-engine/settings.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";
import { runOn, type Sample, sampleQueries } from "./sample-queries.ts";

type Engine = Settings["engine"];

const states = "QUEUED WAITING_FOR_RESOURCES DISPATCHING PLANNING STARTING RUNNING FINISHING FINISHED FAILED".split(
  " ",
);

/** The user of every credential. */
const botUser = "countersign";

export function fakeQueryEngine(engine: Engine = "trino"): FakeSystem<Settings> & { readonly queries: Sample[] } {
  const queries = sampleQueries(Date.now());
  const workers = { namespace: "data", resource: "statefulsets.apps", name: "query-cluster" } as const;
  return {
    queries,
    settings: { engine, workers, user: botUser, acceptableWaitMs: 60_000 },
    answer: (call) => answer(call, queries, engine),
  };
}

function answer({ method, path, query, headers, trouble }: FakeSystemCall, queries: Sample[], engine: Engine) {
  const activeWorkers = trouble?.queryWorkers ?? 2;
  runOn(queries, activeWorkers, Date.now());
  if (engine === "trino" && headers["x-trino-user"] === undefined)
    return { status: 401, text: "Basic authentication or X-Trino-Original-User or X-Trino-User must be sent" };
  const user = headers[`x-${engine}-user`];
  if (user !== botUser) {
    const denied = `Access Denied: User ${botUser} cannot impersonate user ${user}`;
    return { status: 500, text: `io.trino.spi.security.AccessDeniedException: ${denied}\n\tat io.trino.server.Server` };
  }
  if (path === "/v1/cluster" && engine === "presto") {
    const count = (state: string) => queries.filter((one) => stateOf(one) === state).length;
    const body = { runningQueries: count("RUNNING"), blockedQueries: 0, queuedQueries: count("QUEUED"), activeWorkers };
    return { status: 200, body };
  }
  if (path === "/v1/query") return list(queries, query.get("state"), engine);
  const [, id, killed] = /^\/v1\/query\/([_a-z0-9]+)(\/killed)?$/.exec(path) ?? [];
  if (id === undefined) return page(404, "Not Found");
  if (method !== (killed === undefined ? "GET" : "PUT")) return page(405, "Method Not Allowed");
  const found = queries.find((one) => one.id === id);
  if (found === undefined) return page(410, "Gone");
  return killed === undefined ? { status: 200, body: infoOf(found) } : kill(found, engine);
}

function list(queries: readonly Sample[], state: string | null, engine: Engine): FakeSystemAnswer {
  const known = engine === "presto" ? ["WAITING_FOR_PREREQUISITES", ...states] : states;
  if (state !== null && !known.includes(state))
    return { status: 500, text: `java.lang.IllegalArgumentException: No enum constant QueryState.${state}` };
  return { status: 200, body: queries.filter((one) => state === null || stateOf(one) === state).map(infoOf) };
}

function kill(query: Sample, engine: Engine): FakeSystemAnswer {
  if (query.end !== null) return page(409, "Conflict");
  query.end = { at: Date.now(), how: "ADMINISTRATIVELY_KILLED" };
  return { status: engine === "trino" ? 202 : 200, text: "" };
}

function page(status: number, title: string): FakeSystemAnswer {
  const text = `<html><head><title>Error ${status} ${title}</title></head></html>`;
  return { status, headers: { "content-type": "text/html" }, text };
}

function stateOf({ startedAt, end }: Sample): string {
  if (end !== null) return end.how === "FINISHED" ? end.how : "FAILED";
  return startedAt === null ? "QUEUED" : "RUNNING";
}

function infoOf(sample: Sample) {
  const { id, user, sql, createdAt, startedAt, end } = sample;
  const now = end?.at ?? Date.now();
  const state = stateOf(sample);
  return {
    queryId: id,
    session: { user },
    resourceGroupId: ["global"],
    state,
    query: sql,
    queryType: sql.startsWith("INSERT") ? "INSERT" : "SELECT",
    queryStats: {
      createTime: new Date(createdAt).toISOString(),
      queuedTime: duration((startedAt ?? now) - createdAt),
      elapsedTime: duration(now - createdAt),
      totalCpuTime: duration((now - (startedAt ?? now)) / 8),
      userMemoryReservation: state === "RUNNING" ? "402653184B" : "0B",
    },
    ...(state === "FAILED" ? { errorCode: { name: end?.how } } : {}),
  };
}

const duration = (ms: number): string =>
  ms < 60_000 ? `${(ms / 1_000).toFixed(2)}s` : `${(ms / minuteMs).toFixed(2)}m`;
