// Audit events of the pull request that carries a request's commit.
import type { AuditCode } from "../../core/records/audit.ts";
import type { EventKind } from "./event-kind.ts";
import { requestEvent, text } from "./event-kind.ts";

const pullRequestEvent = (code: Extract<AuditCode, `pull-request.${string}`>, message: string) =>
  ({
    details: { object: text("The repository."), says: text("What happened.") },
    required: ["object", "says"],
    failure: "write.failed",
    success: requestEvent({ code, details: { object: "Git repository acme/deploy", says: message } }),
  }) as const;

export const pullRequestEvents = {
  "pull-request.opened": pullRequestEvent("pull-request.opened", "Pull request #7 into main is open."),
  "pull-request.updated": pullRequestEvent("pull-request.updated", "Pull request #7 is up to date, at 9c1e07b."),
  "pull-request.queued": pullRequestEvent("pull-request.queued", "Pull request #7 is in the merge queue."),
  "pull-request.dequeuing": pullRequestEvent(
    "pull-request.dequeuing",
    "The bot takes pull request #7 out of the merge queue.",
  ),
  "pull-request.dequeued": pullRequestEvent("pull-request.dequeued", "Pull request #7 is out of the merge queue."),
  "pull-request.merged": pullRequestEvent(
    "pull-request.merged",
    "The bot merged pull request #7 into main as 4f2a9c1.",
  ),
  "pull-request.closing": pullRequestEvent("pull-request.closing", "The bot closes pull request #7."),
  "pull-request.closed": pullRequestEvent("pull-request.closed", "Pull request #7 is closed without a merge."),
} as const satisfies Record<string, EventKind>;
