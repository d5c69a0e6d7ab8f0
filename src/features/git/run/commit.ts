// Executes a commit: to the branch itself, or to a branch of its own with a pull request.

import type { CommitInfo, PullRequest } from "../../../core/ports/git.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { CommitOutcome, CommitStep, ExecutionContext } from "../../../dispatch/handling.ts";
import { privateIncidentOf } from "../../../dispatch/privacy/of-request.ts";
import { transition } from "../../../dispatch/request/transition.ts";
import { approvedFiles, approvedHead } from "./approved.ts";
import { type Called, callOnce } from "./call-once.ts";
import { findCommit } from "./find-commit.ts";
import { type CommitText, commitTextOf, privateTextOf } from "./message.ts";
import { type Entry, record } from "./record.ts";
import { branchOf, progressOf, type Run, runOf, type Subject, shortId, storedRequest, subjectOf } from "./run.ts";
import type { HostCall } from "./send.ts";

/** Planning and the host's calls take longer than the kernel's lease. */
const leaseMs = 30_000;

export async function makeCommit(acting: ExecutionContext, request: Request, step: CommitStep): Promise<CommitOutcome> {
  const { deps } = acting;
  const subject = { ...subjectOf(deps, request), holder: step.holder };
  const run = runOf(subject);
  const isSent = typeof progressOf(request).sentAt === "number";
  if (isRefusal(run)) return stop(subject, { kind: isSent ? "unknown" : "not-done", says: run.message });
  const renew = () => transition(deps, request.id, { kind: "heartbeat", ...step.holder, leaseMs });
  const alive = await renew();
  if (isRefusal(alive)) return { kind: "lost", says: alive.message };
  const over = new AbortController();
  const beating = (async () => {
    for (
      await deps.clock.wait(leaseMs / 3, over.signal);
      !over.signal.aborted;
      await deps.clock.wait(leaseMs / 3, over.signal)
    )
      await renew().catch(() => deps.log.warn("the lease of a commit was not renewed", { request: request.id }));
  })();
  try {
    const pushed = progressOf(alive).commit === undefined ? await push(acting, run, step) : null;
    if (pushed !== null && (pushed.kind !== "stepped" || run.change.delivery === "commit")) return pushed;
    return await openPullRequest(run, step);
  } finally {
    over.abort();
    await beating;
  }
}

async function push(acting: ExecutionContext, run: Run, step: CommitStep): Promise<CommitOutcome> {
  const { deps, change, repository } = run;
  const called = await callOnce(run, step, {
    find: (request) => findCommit(run, progressOf(request).parent ?? change.base),
    prepare: (request) => prepareCommit(acting, run, request),
  });
  if (called.kind !== "done") return stop(run, called);
  const { id, parents } = called.value;
  const commit = { id, url: repository.commitUrl(id) };
  if (change.delivery === "pullRequest") return stepped(run, { progress: { commit, sentAt: null } });
  const isExact = parents[0] === progressOf(await storedRequest(run)).parent;
  return stepped(run, {
    event: { code: "write.done", says: `Committed ${id} to ${change.branch}.` },
    step: called.isFound ? "found-done" : "written",
    progress: { commit, sentAt: null, landed: { ...commit, at: deps.clock.now(), isExact } },
  });
}

async function prepareCommit(
  acting: ExecutionContext,
  run: Run,
  request: Request,
): Promise<HostCall<CommitInfo> | Refusal> {
  const { change, repository } = run;
  const approved = await approvedHead(acting, run, request);
  if (isRefusal(approved)) return approved;
  const parent = approved.head;
  const files = await approvedFiles(run, parent);
  if (isRefusal(files)) return files;
  const isNewBranch = change.delivery === "pullRequest";
  const branch = isNewBranch ? branchOf(run) : change.branch;
  const { message } = await textOf(run, request);
  return {
    says: `Commit to ${branch}, on ${shortId(parent)}.`,
    entry: { step: "intended", progress: { parent } },
    send: (deadlineMs) => repository.commit({ branch, isNewBranch, parent, message, files }, deadlineMs),
  };
}

async function openPullRequest(run: Run, step: CommitStep): Promise<CommitOutcome> {
  const { deps, change, repository } = run;
  const [branch, base] = [branchOf(run), change.branch];
  const called = await callOnce<PullRequest>(run, step, {
    find: () => repository.findPullRequest(branch),
    async prepare(request) {
      const { title, body } = await textOf(run, request);
      const send = (deadlineMs: number) => repository.openPullRequest({ branch, base, title, body }, deadlineMs);
      return { says: `Open a pull request from ${branch} into ${base}.`, entry: {}, send };
    },
  });
  if (called.kind !== "done") return stop(run, called);
  const { number, url } = called.value;
  const { undoes } = await storedRequest(run);
  const mergeBy = Math.min(deps.clock.now() + repository.settings.mergeWithinMs, undoes?.until ?? Infinity);
  return stepped(run, {
    event: { code: "pull-request.opened", says: `Opened pull request #${number} into ${base}.` },
    step: "proposed",
    progress: { sentAt: null, pullRequest: { number, url, mergeBy } },
  });
}

async function textOf({ deps }: Run, request: Request): Promise<CommitText> {
  return (await privateIncidentOf(deps.store, request)) === null ? commitTextOf(request) : privateTextOf(request);
}

async function stepped(subject: Subject, entry: Entry): Promise<CommitOutcome> {
  const request = await record(subject, entry);
  return isRefusal(request) ? { kind: "lost", says: request.message } : { kind: "stepped", request };
}

/** Whatever became of a pull request's branch, nothing is merged, and a job cleans up. */
async function stop(subject: Subject, called: Exclude<Called<never>, { kind: "done" }>): Promise<CommitOutcome> {
  if (called.kind === "left") return called;
  if (called.kind === "lost") return { kind: "lost", says: called.says };
  const { repository, branch, delivery } = subject.change;
  const isUnknown = called.kind === "unknown" && delivery === "commit";
  const says = isUnknown
    ? `It is not known whether ${branch} of ${repository} has the commit. ${called.says} Check it before you request it again.`
    : `Branch ${branch} of ${repository} is unchanged. ${called.says}`;
  const recorded = await stepped(subject, {
    event: { code: "write.failed", says: called.says, known: isUnknown ? "unknown" : "not-written" },
    step: isUnknown ? "unknown" : "refused",
  });
  return recorded.kind === "lost" ? recorded : { kind: "stopped", outcome: isUnknown ? "unknown" : "failed", says };
}
