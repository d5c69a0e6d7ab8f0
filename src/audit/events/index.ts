// Lists every audit event code with its schema and examples, and the actions that are not recorded.

import type { AuditCode } from "../../core/records/audit.ts";
import type { EventKind } from "./event-kind.ts";
import { accessReviewEvents } from "./of-access-reviews.ts";
import { approverEvents } from "./of-approvers.ts";
import { botEvents } from "./of-bot.ts";
import { breakGlassEvents } from "./of-break-glass.ts";
import { canaryEvents } from "./of-canaries.ts";
import { executionEvents } from "./of-executions.ts";
import { grantEvents } from "./of-grants.ts";
import { identityEvents } from "./of-identity.ts";
import { incidentEvents } from "./of-incidents.ts";
import { outputEvents } from "./of-outputs.ts";
import { outsideChangeEvents } from "./of-outside-changes.ts";
import { passkeyEvents } from "./of-passkeys.ts";
import { pullRequestEvents } from "./of-pull-requests.ts";
import { recordingEvents } from "./of-recordings.ts";
import { requestEvents } from "./of-requests.ts";
import { runEvents } from "./of-runs.ts";
import { shellStartEvents } from "./of-shell-starts.ts";
import { subscriptionEvents } from "./of-subscriptions.ts";
import { terminationEvents } from "./of-terminations.ts";
import { undoEvents } from "./of-undos.ts";
import { voteEvents } from "./of-votes.ts";
import { webEvents } from "./of-web.ts";
import { windowEvents } from "./of-windows.ts";

/** The type makes a missing code a compile error. */
export const eventKinds: Readonly<Record<AuditCode, EventKind>> = {
  ...botEvents,
  ...runEvents,
  ...incidentEvents,
  ...canaryEvents,
  ...undoEvents,
  ...terminationEvents,
  ...pullRequestEvents,
  ...identityEvents,
  ...webEvents,
  ...passkeyEvents,
  ...requestEvents,
  ...voteEvents,
  ...approverEvents,
  ...executionEvents,
  ...outputEvents,
  ...shellStartEvents,
  ...recordingEvents,
  ...grantEvents,
  ...accessReviewEvents,
  ...windowEvents,
  ...outsideChangeEvents,
  ...subscriptionEvents,
  ...breakGlassEvents,
};

/** The actions that leave no audit record. All others do. */
export const notRecorded = {
  health: "Health and readiness checks of the process.",
  metrics: "Reading the metrics.",
  help: "Asking what the bot can do.",
} as const;
