// Types for the components that are already open at each stage of start-up.
import type { Checkpointer } from "../audit/checkpointer.ts";
import type { OpenedAuditLog } from "./audit-log.ts";
import type { AppContext } from "./base.ts";
import type { BotOptions } from "./bot.ts";
import type { ClockWatch } from "./clock-watch.ts";
import type { OpenedIdentity } from "./identity.ts";
import type { CommandLine } from "./listen.ts";
import type { Operations } from "./operations.ts";
import type { AcceptedPolicy } from "./policy.ts";
import type { Workspace } from "./slack.ts";

export type RunOptions = BotOptions & Required<Pick<BotOptions, "reread">> & Pick<AppContext, "whyReadOnly">;

export interface OpenedComponents {
  readonly record: OpenedAuditLog;
  readonly workspace: Workspace;
  readonly identity: OpenedIdentity;
}

export interface StartupComponents extends Omit<OpenedComponents, "identity"> {
  readonly options: RunOptions;
  readonly operations: Operations;
  readonly checkpointer: Checkpointer;
  readonly clockWatch: ClockWatch;
  readonly commandLine: CommandLine;
  readonly policy: AcceptedPolicy;
}
