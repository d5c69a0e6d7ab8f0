// Reads the status of a Hightouch sync run, and how many rows it has sent.
import { at, type Json, listAt, numberAt, textAt } from "../../../core/json/json.ts";
import type { Call, Handle, Observed, Refused, Runtime, Unknown } from "../../operator.ts";
import { observed, unknown, unknownState, wrongRunAnswer } from "../common/answers.ts";
import type { Ask } from "../common/platform.ts";

export const title = "Hightouch";

/** `warning`: the destination rejected rows. `interrupted`: this run is over, and a new one takes up its work. */
const runtimes = new Map<string, Runtime>([
  ["pending", "pending"],
  ["queued", "pending"],
  ["querying", "running"],
  ["processing", "running"],
  ["reporting", "running"],
  ["success", "succeeded"],
  ["warning", "failed"],
  ["failed", "failed"],
  ["aborted", "failed"],
  ["interrupted", "failed"],
  ["cancelled", "stopped"],
]);

/** The API gives an id as text in some places and as a number in others. Returns "" for anything else. */
export function readId(object: Json | undefined): string {
  const id = at(object, "id");
  if (typeof id === "number") return Number.isSafeInteger(id) && id > 0 ? `${id}` : "";
  return typeof id === "string" && /^\d{1,20}$/.test(id) ? id : "";
}

export async function readStatus(ask: Ask, handle: Handle, { signal }: Call): Promise<Observed | Refused | Unknown> {
  const [syncId, runId] = [textAt(handle, "syncId"), textAt(handle, "runId")];
  const path = `/syncs/${encodeURIComponent(syncId)}/runs`;
  const reply = await ask({ method: "GET", path, query: { runId }, signal });
  if (reply.kind !== "answer") return reply;
  const runs = listAt(reply.body, "data");
  if (runs.length === 0) return unknown(`${title} does not list run ${runId} of sync ${syncId}.`);
  const run = runs.find((item) => readId(item) === runId);
  if (run === undefined) return wrongRunAnswer(title, runId);
  const state = textAt(run, "status");
  const runtime = runtimes.get(state);
  if (runtime === undefined) return unknownState(title, state);
  const [rowsPlanned, rowsSynced, rowsRejected] = [
    rowCount(run, "plannedRows"),
    rowCount(run, "successfulRows"),
    rowCount(run, "failedRows"),
  ];
  const times = { startedAt: at(run, "startedAt"), endedAt: at(run, "finishedAt") };
  const facts = { runId, syncId, state, rowsPlanned, rowsSynced, rowsRejected, ...times };
  const rejected = rowsRejected > 0 ? `The destination rejected ${rowsRejected} of ${rowsPlanned} rows.` : "";
  const trouble = `${rejected} ${textAt(run, "error")}`.trim();
  if (runtime === "succeeded" && trouble !== "") return observed("failed", trouble, facts);
  return observed(runtime, trouble || (runtime === "failed" ? `The run ended as ${state}.` : ""), facts);
}

function rowCount(run: Json, key: string): number {
  return ["addedCount", "changedCount", "removedCount"].reduce((sum, kind) => sum + numberAt(run, 0, key, kind), 0);
}
