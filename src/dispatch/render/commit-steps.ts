// Renders how far a request's commit has come: committed, merged, synced, rolled out and healthy.

import { leftCommitParts } from "../../changes/render/stopped-commit.ts";
import type { Part, Step, Text } from "../../core/messages/message.ts";
import type { LinkedCommit } from "../../core/records/commit-progress.ts";
import { isOver, type Request } from "../../core/records/request.ts";

const linkTo = ({ id, url }: LinkedCommit): Text => [{ kind: "link", url, text: id.slice(0, 7) }];

export function commitStepParts(request: Request): readonly Part[] {
  const { commit, pullRequest, landed, isSynced, isSuspended, cleanUp, sentAt, queue } =
    request.execution?.commit ?? {};
  if (commit === undefined) return [];
  const statusOf = (isDone: boolean, isBegun: boolean): Step["status"] => {
    if (isDone) return "done";
    if (!isOver(request)) return isBegun ? "running" : "pending";
    if (isBegun && request.state === "failed") return "failed";
    return landed === undefined ? "skipped" : "pending";
  };
  const toStep = (label: string, status: Step["status"]): Step =>
    status === "pending" && isOver(request) ? { label, status, detail: ["no longer watched"] } : { label, status };
  const steps: Step[] = [{ label: "Committed", status: "done", detail: linkTo(commit) }];
  if (pullRequest !== undefined) {
    const link = { kind: "link", url: pullRequest.url, text: `pull request #${pullRequest.number}` } as const;
    const isQueued = queue !== undefined && queue.state !== "out";
    const closing = isQueued ? " is being taken out of the merge queue, which may still merge it" : " is being closed";
    const open = isOver(request) ? closing : isQueued ? " is in the merge queue" : " is open";
    const unmerged = typeof sentAt === "number" ? " is being merged" : cleanUp === "done" ? " is closed" : open;
    const detail = [link, ...(landed === undefined ? [unmerged] : [" as ", ...linkTo(landed)])];
    steps.push({
      label: landed === undefined ? "Merge" : "Merged",
      status: statusOf(landed !== undefined, true),
      detail,
    });
  }
  const isDone = request.state === "done";
  const synced = isSuspended === true ? "Already in the cluster" : "Synced";
  steps.push(
    toStep(isSynced ? synced : "Sync", statusOf(isSynced === true, landed !== undefined)),
    toStep(isDone ? "Rolled out and healthy" : "Rollout", statusOf(isDone, isSynced === true)),
  );
  const tooLate = `The merge queue merged it before the bot could take it out. ${queue?.stop}`;
  const late: readonly Part[] = queue?.state === "late" ? [{ kind: "text", icon: "warn", text: [tooLate] }] : [];
  return [...late, ...leftCommitParts(request), { kind: "steps", title: "From Git to the pods", steps }];
}
