// Defines what a cluster's configuration opens for commands in pods, and how the policy sees their verb.

import type { ChangeTraits } from "../verbs/verb-traits.ts";

/** `clusters[].podCommands`. A cluster without it runs no command. */
export interface PodCommandsConfig {
  /** Whether people may write a command themselves. Otherwise only named commands run. */
  readonly free: boolean;
  /** The only values of `--image`, compared exactly. */
  readonly images: readonly string[];
}

export const execVerb = "exec";

export const execTraits = {
  // A freeze of deployments or a rule about backups was not written for `nslookup`.
  intent: "other",
  // Only for named commands.
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  runsText: { namedBy: "name", freeIn: ["command", "script"], valuesIn: ["values"], risk: "free-command" },
} as const satisfies ChangeTraits;
