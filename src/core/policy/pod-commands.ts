// Defines what a cluster's configuration opens for commands in pods, and how the policy sees their verb.

import { type Refusal, refuse } from "../refusal.ts";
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

/** Refuses what the cluster's configuration does not open, and says what would. */
export function checkPodCommandsOpen(
  { name, podCommands }: { readonly name: string; readonly podCommands?: PodCommandsConfig | undefined },
  { isFree, image }: { readonly isFree: boolean; readonly image?: string | undefined },
): Refusal | null {
  const closed = (what: string, how: string) =>
    refuse("denied-by-policy", `${what} on ${name}.`, `The bot's admin can ${how}. That change needs approval.`);
  if (podCommands === undefined) return closed("Commands in pods are off", "run `countersign init --add exec`");
  if (isFree && !podCommands.free) return closed("Only named commands run", "set `clusters[].podCommands.free`");
  if (image === undefined || podCommands.images.includes(image)) return null;
  const listed = podCommands.images.join(", ") || "none";
  return closed(`The image ${image} is not allowed`, `add it to \`clusters[].podCommands.images\` (now: ${listed})`);
}
