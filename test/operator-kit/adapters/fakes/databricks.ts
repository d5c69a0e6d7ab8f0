// A fake Databricks workspace with one job, as the Jobs API 2.2 documents it.
import { type JsonObject, textAt } from "../../../../src/core/json/json.ts";
import type { ApiAnswer, ApiCall } from "../../../support/tls-api.ts";
import { addRun, bearerOf, bodyOf, isActive, issueToken, ok, pageOf, type Run, secret } from "./fake.ts";

export const jobId = 1_122_334_455_667;
const loadTask = 7;

const states = {
  queued: ["QUEUED"],
  running: ["RUNNING"],
  cancelling: ["TERMINATING"],
  cancelled: ["TERMINATED", "CANCELED"],
  succeeded: ["TERMINATED", "SUCCESS"],
  failed: ["TERMINATED", "FAILED"],
  "half-done": ["TERMINATED", "SUCCESS"],
};
const no = (status: number, error_code: string, message: string) => ({ status, body: { error_code, message } });
const invalid = (message: string) => no(400, "INVALID_PARAMETER_VALUE", message);

export function fakeDatabricks(now: () => number) {
  const runs: Run[] = [];
  const tokens = new Map<string, number>();

  function signIn(call: ApiCall): ApiAnswer {
    const { grant_type, scope } = bodyOf(call);
    const isKnown = call.headers.authorization === `Basic ${btoa(`operator:${secret}`)}`;
    if (isKnown && grant_type === "client_credentials" && scope === "all-apis") return issueToken(tokens, now());
    return { status: 401, body: { error: "invalid_client", error_description: "Client authentication failed" } };
  }

  function runNow(body: JsonObject): ApiAnswer {
    const token = textAt(body, "idempotency_token");
    if (body.job_id !== jobId) return invalid(`Job ${body.job_id} does not exist.`);
    if (token.length > 64) return invalid("The idempotency token must have at most 64 characters.");
    const earlier = runs.find(({ asked }) => token !== "" && asked.idempotency_token === token);
    return ok({ run_id: Number((earlier ?? addRun(runs, `${(runs.length + 1) * 900_000_000}`, now(), body)).id) });
  }

  function answer(call: ApiCall): ApiAnswer {
    if (call.path === "/oidc/v1/token") return signIn(call);
    if (bearerOf(call) !== secret && (tokens.get(bearerOf(call)) ?? 0) <= now())
      return no(403, "PERMISSION_DENIED", "Invalid access token.");
    const what = `${call.method} ${call.path.replace("/api/2.2/jobs/", "")}`;
    if (what === "POST run-now") return runNow(bodyOf(call));
    const id = Number(call.query.get("run_id") ?? bodyOf(call).run_id);
    const run = runs.find((one) => Number(one.id) + (what === "GET runs/get-output" ? loadTask : 0) === id);
    if (run === undefined) return invalid(`Run ${id} does not exist.`);
    if (what === "GET runs/get") return ok(shown(run, call.query.get("page_token")));
    if (what === "GET runs/get-output") return ok({ error: run.error });
    if (what !== "POST runs/cancel") return no(404, "ENDPOINT_NOT_FOUND", "No API found.");
    if (isActive(run)) run.phase = "cancelling";
    return ok({});
  }
  return { runs, tokens, answer };
}

function shown(run: Run, token: string | null) {
  const [life_cycle_state, result_state] = states[run.phase];
  const state_message = run.phase === "failed" ? "Workload failed, see run output for details" : "";
  const { items, next } = pageOf(tasksOf(run), token);
  return {
    job_id: jobId,
    run_id: Number(run.id),
    run_name: "nightly",
    tasks: items,
    next_page_token: next,
    start_time: run.at,
    end_time: isActive(run) ? 0 : run.at + 9_000,
    state: { life_cycle_state, result_state, state_message },
  };
}

/** extract succeeds at its second attempt. load is on the second page. */
function tasksOf(run: Run) {
  const one = (task_key: string, result_state: string, more = {}) => ({
    task_key,
    attempt_number: 0,
    state: { life_cycle_state: "TERMINATED", result_state },
    ...more,
  });
  return [
    one("extract", "SUCCESS", { attempt_number: 1 }),
    one("extract", "FAILED"),
    one("weekends", "EXCLUDED"),
    one("report", run.phase === "failed" ? "UPSTREAM_FAILED" : "SUCCESS"),
    ...Array.from({ length: 100 }, (_, index) => one(`check-${index}`, "SUCCESS")),
    one("load", run.phase === "succeeded" ? "SUCCESS" : "FAILED", { run_id: Number(run.id) + loadTask }),
  ];
}
