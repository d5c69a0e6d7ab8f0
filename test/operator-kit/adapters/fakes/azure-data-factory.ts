// A fake Entra ID and Data Factory after REST API 2018-06-01: no idempotency key, and a run list that lags.
import { at, type JsonObject, mapAt, textAt } from "../../../../src/core/json/json.ts";
import type { ApiAnswer, ApiCall } from "../../../support/tls-api.ts";
import { addRun, bearerOf, bodyOf, guidOf, isActive, issueToken, ok, pageOf, type Run, secret } from "./fake.ts";

export const subscription = "12345678-1234-1234-1234-123456789012";
export const factory = `/subscriptions/${subscription}/resourceGroups/engineering/providers/Microsoft.DataFactory/factories/orders`;
export const listLagMs = 20_000;

const pipelines = new Map([
  ["copy-to-lake", ["day", "countersignKey"]],
  ["Täglich laden", ["day"]],
]);
const states = {
  queued: "Queued",
  running: "InProgress",
  succeeded: "Succeeded",
  "half-done": "Succeeded",
  failed: "Failed",
  cancelling: "Canceling",
  cancelled: "Cancelled",
};
const no = (status: number, code: string, message: string) => ({ status, body: { error: { code, message } } });
const iso = (ms: number) => new Date(ms).toISOString();

export function fakeAzure(now: () => number) {
  const runs: Run[] = [];
  const tokens = new Map<string, number>();

  function signIn(call: ApiCall): ApiAnswer {
    const { grant_type, client_id, client_secret, scope } = bodyOf(call);
    if (grant_type !== "client_credentials" || scope !== `https://${call.headers.host}/.default`)
      return { status: 400, body: { error: "invalid_scope" } };
    if (client_id === "operator" && client_secret === secret) return issueToken(tokens, now());
    const error_description = "AADSTS7000215: Invalid client secret provided.\r\nTrace ID: 1";
    return { status: 401, body: { error: "invalid_client", error_description } };
  }

  function pipeline(call: ApiCall, name: string, verb: string | undefined): ApiAnswer {
    const declared = pipelines.get(name);
    if (declared === undefined) return no(404, "NotFound", `The Pipeline '${name}' does not exist.`);
    const types = Object.fromEntries(declared.map((one) => [one, { type: "String" }]));
    if (call.method === "GET") return ok({ name, properties: { parameters: types } });
    if (verb !== "createRun") return no(404, "NotFound", "No such operation.");
    const earlier = runs.find(({ id }) => id === call.query.get("referencePipelineRunId"));
    const given = Object.fromEntries(Object.entries(bodyOf(call)).filter(([key]) => declared.includes(key)));
    const parameters = earlier === undefined ? given : mapAt(earlier.asked, "parameters");
    const asked = { name, parameters, query: Object.fromEntries(call.query) };
    return ok({ runId: addRun(runs, guidOf(runs.length + 1), now(), asked).id });
  }

  function list(body: JsonObject): ApiAnswer {
    const [after, before] = ["lastUpdatedAfter", "lastUpdatedBefore"].map((key) => Date.parse(textAt(body, key)));
    if (!after || !before) return no(400, "BadRequest", "lastUpdatedAfter and lastUpdatedBefore are required.");
    const found = runs
      .filter((run) => run.at + listLagMs <= now() && run.at >= after && run.at <= before)
      .filter((run) => run.asked.name === at(body, "filters", 0, "values", 0));
    return paged((at(body, "orderBy", 0, "order") === "ASC" ? found : found.toReversed()).map(shown), body);
  }

  function answer(call: ApiCall): ApiAnswer {
    if (call.path === "/contoso.example/oauth2/v2.0/token") return signIn(call);
    if ((tokens.get(bearerOf(call)) ?? 0) <= now()) return no(401, "ExpiredAuthenticationToken", "The token expired.");
    if (call.query.get("api-version") !== "2018-06-01") return no(400, "MissingApiVersionParameter", "No api-version.");
    if (!call.path.startsWith(`${factory}/`)) return no(404, "ResourceNotFound", "The factory was not found.");
    const [kind, name = "", verb] = call.path.slice(factory.length + 1).split("/");
    if (kind === "pipelines") return pipeline(call, name, verb);
    if (kind === "queryPipelineRuns") return list(bodyOf(call));
    const run = runs.find(({ id }) => kind === "pipelineruns" && id === name);
    if (run === undefined) return no(404, "PipelineRunNotFound", `The run ${name} was not found.`);
    if (verb === "queryActivityruns") return paged(activitiesOf(run), bodyOf(call));
    if (verb !== "cancel") return ok(shown(run));
    if (!isActive(run)) return no(400, "PipelineRunNotRunning", "The pipeline run is not in a running state.");
    run.phase = "cancelling";
    return { status: 200 };
  }
  return { runs, tokens, answer };
}

function paged(all: readonly unknown[], body: JsonObject): ApiAnswer {
  const { items, next } = pageOf(all, textAt(body, "continuationToken"));
  return ok({ value: items, continuationToken: next });
}

function shown(run: Run) {
  return {
    runId: run.id,
    pipelineName: run.asked.name,
    parameters: run.asked.parameters,
    status: states[run.phase],
    runStart: iso(run.at),
    runEnd: isActive(run) ? null : iso(run.at + 9_000),
    message: run.phase === "failed" ? `Operation on target Load failed: ${run.error}` : "",
  };
}

/** Extract succeeds at its second attempt. Load is on the second page, behind a loop. */
function activitiesOf(run: Run) {
  const one = (activityName: string, status: string, second: number, more = {}) => ({
    activityName,
    status,
    activityRunStart: iso(run.at + second * 1_000),
    ...more,
  });
  return [
    one("Extract", "Succeeded", 2, { output: { rowsCopied: 1_000 } }),
    one("Extract", "Failed", 1, { error: { message: "The connection was reset" } }),
    ...Array.from({ length: 100 }, (_, turn) => one("Check", "Succeeded", 3, { iterationHash: `${turn}` })),
    run.phase === "succeeded"
      ? one("Load", "Succeeded", 4, { output: { rowsCopied: 200 } })
      : one("Load", "Failed", 4, { error: { errorCode: "2200", message: run.error } }),
  ];
}
