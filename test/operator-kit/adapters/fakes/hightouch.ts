// A fake Hightouch workspace with one sync, as documented: each trigger queues a run, and none can be cancelled.
import type { ApiAnswer, ApiCall } from "../../../support/tls-api.ts";
import { addRun, bearerOf, bodyOf, isActive, ok, type Run, secret } from "./fake.ts";

const sync = { id: "4711", slug: "customers-to-salesforce" };
const states = {
  queued: "queued",
  running: "processing",
  succeeded: "success",
  "half-done": "success",
  failed: "failed",
  cancelling: "processing",
  cancelled: "cancelled",
};

export function fakeHightouch(now: () => number) {
  const runs: Run[] = [];
  const callTimes: number[] = [];

  function answer(call: ApiCall): ApiAnswer {
    if (bearerOf(call) !== secret) return { status: 401, body: { message: "Authentication error" } };
    callTimes.push(now());
    if (callTimes.filter((time) => time > now() - 10_000).length > 200)
      return { status: 429, body: { message: "Too many requests" } };
    const what = `${call.method} ${call.path.replace("/api/v1", "")}`;
    if (what === "GET /syncs") return ok({ data: call.query.get("slug") === sync.slug ? [sync] : [] });
    if (what === `POST /syncs/${sync.id}/trigger`)
      return ok({ id: addRun(runs, `${88_001 + runs.length}`, now(), bodyOf(call)).id });
    if (what !== `GET /syncs/${sync.id}/runs`) return { status: 404, body: { message: "Sync not found" } };
    const [runId, after] = [call.query.get("runId"), Date.parse(call.query.get("after") ?? "2000-01-01")];
    return ok({ data: runs.filter((run) => (runId ?? run.id) === run.id && run.at > after).map(shown) });
  }
  return { runs, answer };
}

function shown(run: Run) {
  const rows = (addedCount: number, changedCount = 0) => ({ addedCount, changedCount, removedCount: 0 });
  const rejected = run.phase === "half-done" ? 3 : 0;
  const [createdAt, end] = [run.at, run.at + 9_000].map((ms) => new Date(ms).toISOString());
  return {
    id: run.id,
    status: states[run.phase],
    createdAt,
    startedAt: createdAt,
    finishedAt: isActive(run) ? null : end,
    plannedRows: rows(1_000, 200),
    failedRows: rows(rejected),
    error: run.phase === "failed" ? run.error : null,
    successfulRows: states[run.phase] === "success" ? rows(1_000 - rejected, 200) : rows(0),
  };
}
