// Starts an Azure Data Factory pipeline run.
// createRun has no idempotency key, so a retry only looks for the first attempt's run.
import { type JsonObject, mapAt, textAt } from "../../../core/json/json.ts";
import type { ApplyCall, Refused, Unknown } from "../../operator.ts";
import { noRunId, refused, type Started, started, unconfirmedStart } from "../common/answers.ts";
import { type Factory, guid, runPath, title } from "./factory.ts";
import { findConflict, keyParameter } from "./spec.ts";

type Outcome = Promise<Started | Refused | Unknown>;

export async function start(factory: Factory, spec: JsonObject, call: ApplyCall): Outcome {
  const conflict = findConflict(spec);
  if (conflict !== null) return refused(conflict);
  if (call.isRepeat) return findEarlierRun(factory, spec, call);
  const path = `/pipelines/${encodeURIComponent(textAt(spec, "pipelineName"))}`;
  const request = await (spec.referencePipelineRunID === undefined
    ? newRunRequest(factory, spec, path, call)
    : rerunRequest(factory, spec));
  if ("kind" in request) return request;
  const reply = await factory.ask({ method: "POST", path: `${path}/createRun`, ...request });
  return reply.kind === "answer" ? toStarted(spec, textAt(reply.body, "runId")) : reply;
}

/** Refuses undeclared parameters, because a misspelt one would leave the real one at its default. */
async function newRunRequest(factory: Factory, spec: JsonObject, path: string, { key }: ApplyCall) {
  const pipeline = await factory.ask({ method: "GET", path });
  if (pipeline.kind !== "answer") return refused(pipeline.says);
  const declared = Object.keys(mapAt(pipeline.body, "properties", "parameters"));
  const parameters = mapAt(spec, "parameters");
  const undeclared = Object.keys(parameters).find((name) => !declared.includes(name));
  if (undeclared === undefined)
    return { body: declared.includes(keyParameter) ? { ...parameters, [keyParameter]: key } : parameters };
  const available = declared.filter((name) => name !== keyParameter).join(", ") || "none";
  return refused(
    `Pipeline ${textAt(spec, "pipelineName")} has no parameter ${undeclared}. Its parameters: ${available}.`,
  );
}

async function rerunRequest(factory: Factory, spec: JsonObject) {
  const [runId, pipeline] = [textAt(spec, "referencePipelineRunID"), textAt(spec, "pipelineName")];
  const earlier = await factory.ask({ method: "GET", path: runPath(runId) });
  if (earlier.kind !== "answer") return refused(earlier.says);
  const actual = textAt(earlier.body, "pipelineName");
  if (actual.toLowerCase() !== pipeline.toLowerCase())
    return refused(`Run ${runId} belongs to pipeline “${actual}”, not to ${pipeline}.`);
  const startActivityName = textAt(spec, "startActivityName");
  const query = {
    referencePipelineRunId: runId,
    isRecovery: "true",
    ...(startActivityName !== "" && { startActivityName }),
    ...(spec.startFromFailure === true && { startFromFailure: "true" }),
  };
  return { query, body: {} };
}

/** Looks for the first attempt's run. The list lags behind createRun, so a run that is not listed may still exist. */
async function findEarlierRun(factory: Factory, spec: JsonObject, { key }: ApplyCall): Outcome {
  const pipeline = textAt(spec, "pipelineName");
  const listed = await factory.list(`the runs of pipeline ${pipeline}`, "/queryPipelineRuns", {
    filters: [{ operand: "PipelineName", operator: "Equals", values: [pipeline] }],
    // Somebody's rerun of this run has the same parameters, and starts later.
    orderBy: [{ orderBy: "RunStart", order: "ASC" }],
  });
  if (listed.kind !== "all") return listed;
  const ownRun = listed.items.find((run) => textAt(run, "parameters", keyParameter) === key);
  if (ownRun !== undefined) return toStarted(spec, textAt(ownRun, "runId"));
  const ids = listed.items.map((run) => textAt(run, "runId"));
  return unconfirmedStart(title, `pipeline ${pipeline}`, ids.toReversed());
}

function toStarted(spec: JsonObject, runId: string): Started | Unknown {
  const place = ["resourceGroupName", "factoryName", "pipelineName"].map((key) => [key, textAt(spec, key)]);
  return guid.test(runId) ? started({ ...Object.fromEntries(place), runId }) : noRunId(title);
}
