// The operator for job runs of Databricks. Source: its Jobs API 2.2.
import { type JsonObject, numberAt } from "../../../core/json/json.ts";
import type { ApplyCall } from "../../operator.ts";
import { noRunId, started } from "../common/answers.ts";
import { clientCredentials } from "../common/client-credentials.ts";
import { buildSpecSchema, defineAdapter } from "../common/define.ts";
import { type Ask, createCaller, fixedToken, type SignIn } from "../common/platform.ts";
import { isFirstSet, type ReadVariable, readNetwork, readOrigin, requiredVariable } from "../common/variables.ts";
import { readStatus, title } from "./status.ts";

export const databricks = defineAdapter({
  name: "databricks",
  title,
  type: "job-run",
  specSchema: buildSpecSchema("Job run", ["jobId"], {
    jobId: {
      title: "Job id",
      description: "The number that the job's page shows as Job ID.",
      type: "integer",
      minimum: 1,
      maximum: Number.MAX_SAFE_INTEGER,
    },
    jobParameters: {
      title: "Job parameters",
      description: "Values for the job's parameters, by name, each as text. Put no secret here.",
      type: "object",
      additionalProperties: { type: "string" },
    },
  }),
  variables: {
    DATABRICKS_HOST: "The address of the workspace, such as https://dbc-a1b2c3d4-e5f6.cloud.databricks.com",
    DATABRICKS_CLIENT_ID: "The client id of a service principal, for OAuth machine-to-machine.",
    DATABRICKS_CLIENT_SECRET: "Its OAuth secret.",
    DATABRICKS_TOKEN: "A personal access token, in place of the client id and secret.",
  },
  runs(env, now) {
    const host = readOrigin(env, "DATABRICKS_HOST");
    const ask = createCaller({
      ...readNetwork(env),
      title,
      base: `${host}/api/2.2/jobs`,
      signIn: chooseSignIn(env, host, now),
    });
    return {
      start: (spec, call) => start(ask, spec, call),
      look: (handle, { signal }) => readStatus({ ask, host, signal }, handle),
      cancel: (handle, { signal }) =>
        ask({ method: "POST", path: "/runs/cancel", body: { run_id: numberAt(handle, 0, "runId") }, signal }),
    };
  },
});

function chooseSignIn(env: ReadVariable, host: string, now: () => number): SignIn {
  if (isFirstSet(env, "DATABRICKS_TOKEN", "DATABRICKS_CLIENT_SECRET"))
    return fixedToken(requiredVariable(env, "DATABRICKS_TOKEN", "a personal access token"));
  const id = requiredVariable(env, "DATABRICKS_CLIENT_ID", "the client id of the service principal");
  const secret = requiredVariable(env, "DATABRICKS_CLIENT_SECRET", "its OAuth secret");
  const url = `${host}/oidc/v1/token`;
  return clientCredentials({ ...readNetwork(env), title, url, id, secret, scope: "all-apis", sentIn: "header" }, now);
}

/** Databricks launches exactly one run for an idempotency token, so a retry sends the same call. */
async function start(ask: Ask, spec: JsonObject, { key, signal }: ApplyCall) {
  const jobId = numberAt(spec, 0, "jobId");
  const parameters = spec.jobParameters === undefined ? {} : { job_parameters: spec.jobParameters };
  const body = { job_id: jobId, idempotency_token: key, ...parameters };
  const reply = await ask({ method: "POST", path: "/run-now", body, signal });
  if (reply.kind !== "answer") return reply;
  const runId = numberAt(reply.body, 0, "run_id");
  // A larger number was rounded when it was parsed, and would name another run.
  return Number.isSafeInteger(runId) && runId > 0 ? started({ jobId, runId }) : noRunId(title);
}
