// Triggers a Hightouch sync.
// A second trigger queues a second run, and a run does not show who started it. So a retry only lists the recent runs.
import { type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import type { ApplyCall, Refused, Unknown } from "../../operator.ts";
import { noRunId, refused, type Started, started, unconfirmedStart } from "../common/answers.ts";
import type { Ask } from "../common/platform.ts";
import { readId, title } from "./status.ts";

/** Hightouch's clock and the operator's may differ. */
const skewMs = 60_000;

export async function start(ask: Ask, spec: JsonObject, call: ApplyCall): Promise<Started | Refused | Unknown> {
  const { signal } = call;
  if ((spec.syncId === undefined) === (spec.syncSlug === undefined))
    return refused("The spec needs either syncId or syncSlug, and not both.");
  if (spec.fullResync === true && spec.resetCDC === true)
    return refused("fullResync sends all rows, and resetCDC sends none. Remove one of them.");
  const syncId = spec.syncId === undefined ? await findSyncId(ask, textAt(spec, "syncSlug"), signal) : `${spec.syncId}`;
  if (typeof syncId !== "string") return syncId;
  if (call.isRepeat) return reportRecentRuns(ask, syncId, call);
  const body = { fullResync: spec.fullResync === true, resetCDC: spec.resetCDC === true };
  const reply = await ask({ method: "POST", path: `/syncs/${syncId}/trigger`, body, signal });
  if (reply.kind !== "answer") return reply;
  const runId = readId(reply.body);
  return runId === "" ? noRunId(title) : started({ syncId, runId });
}

/** Runs can be read by the sync's id only. */
async function findSyncId(ask: Ask, slug: string, signal: AbortSignal): Promise<string | Refused> {
  const reply = await ask({ method: "GET", path: "/syncs", query: { slug }, signal });
  if (reply.kind !== "answer") return refused(reply.says);
  const sync = listAt(reply.body, "data").find((item) => textAt(item, "slug") === slug);
  return readId(sync) || refused(`${title} shows no sync with the slug ${slug} in the workspace of the API key.`);
}

async function reportRecentRuns(
  ask: Ask,
  syncId: string,
  { startedAt, signal }: ApplyCall,
): Promise<Refused | Unknown> {
  const query = { after: new Date(startedAt - skewMs).toISOString() };
  const reply = await ask({ method: "GET", path: `/syncs/${syncId}/runs`, query, signal });
  if (reply.kind !== "answer") return reply;
  const runs = listAt(reply.body, "data").map((run) => `${readId(run)} (${textAt(run, "status")})`);
  return unconfirmedStart(title, `sync ${syncId}`, runs);
}
