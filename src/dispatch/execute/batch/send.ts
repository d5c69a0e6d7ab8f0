// Sends the calls of one batch at the same time, each once. One transaction stores their intents, and one their results.
// A call that must be tried again is only recorded here. It is then handled alone, like any other change.

import { batchByTurn } from "../../../core/async/batch.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, refuse } from "../../../core/refusal.ts";
import type { ExecutionContext, StepOutcome } from "../../handling.ts";
import { leaseMs } from "../context.ts";
import { finishChange, needsFinishing } from "../finish-change.ts";
import { keepLeaseDuring } from "../keep-lease.ts";
import { formatStopped } from "../record-result.ts";
import { createLastCheck, intendedStep, writeSettings } from "../send-change.ts";
import { findStep, lostOrHalted, recordTogether, stepEvent } from "../step.ts";
import { writeChange } from "../write-change.ts";
import { type Answered, type BatchTask, isFailure, judgeBatch, resultStep } from "./judge.ts";

type Batch = readonly [BatchTask, ...BatchTask[]];

const otherFailed = refuse("request-over", "Another write of this request has failed.", "");

export async function sendBatch(execution: ExecutionContext, request: Request, batch: Batch): Promise<StepOutcome> {
  const [{ change, holder }] = batch;
  const cluster = execution.clusters.get(change.object.cluster);
  if (cluster === null)
    return { kind: "stopped", outcome: "failed", message: `Cluster ${change.object.cluster} is no longer configured.` };

  const intents = batch.map((task) => stepEvent(task, intendedStep(task.change)));
  const held = await recordTogether(execution, request, [...intents, { kind: "heartbeat", ...holder, leaseMs }]);
  if (isRefusal(held) && held.code === "halted")
    return { kind: "stopped", outcome: "failed", message: formatStopped(request, held) };
  if (isRefusal(held)) return lostOrHalted(held);
  if (batch.some(({ index }) => findStep(held, index)?.state !== "intended"))
    throw new Error(`${request.id} did not store each intent of a batch`);

  const { deps } = execution;
  const answers = await keepLeaseDuring(deps, { id: held.id, holder }, () =>
    writeAll(execution, held, { cluster, batch }),
  );
  const results = answers.map((answer) => stepEvent(answer.task, resultStep(held, answer)));
  const recorded = await recordTogether(execution, held, results);
  if (isRefusal(recorded)) return lostOrHalted(recorded);

  const unfinished = answers.filter(({ task, result }) => needsFinishing(task.change, result));
  await Promise.all(unfinished.map(({ task }) => finishChange(execution, recorded, task)));
  return judgeBatch(recorded, answers, deps.clock.now());
}

function writeAll(
  { deps }: ExecutionContext,
  request: Request,
  { cluster, batch }: { readonly cluster: Cluster; readonly batch: Batch },
): Promise<readonly Answered[]> {
  const sharedCheck = batchByTurn(createLastCheck(deps, request, batch[0].holder));
  let hasFailed = false;
  const checkBeforeSend = async () => (await sharedCheck(request.id)) ?? (hasFailed ? otherFailed : null);

  const write = async (task: BatchTask): Promise<Answered> => {
    const result = await writeChange({ ...writeSettings(deps, request, task.change), cluster, checkBeforeSend });
    hasFailed ||= isFailure(result);
    return { task, result };
  };
  return Promise.all(batch.map(write));
}
