// Takes a pull request out of its merge queue while its interrupted request can't be resumed.

import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { takeOut } from "./queue.ts";
import { showWait } from "./record.ts";
import { commitProgress, createRun, toSubject } from "./run.ts";

/** It records under the fence of the lost holder, so nothing is stored once somebody has taken the request over. */
export async function leaveQueue(deps: Deps, request: Request, why: Refusal): Promise<void> {
  const run = createRun(toSubject(deps, request));
  const { pullRequest } = commitProgress(request);
  if (isRefusal(run) || pullRequest === undefined) return;
  const pull = await run.repository.pullRequest(pullRequest.number);
  if (!isRefusal(pull) && (pull.state !== "open" || pull.queue !== "queued")) return;
  await showWait(run, request, (await takeOut(run, request, why.message)).message);
}
