// Types for the two halts: of all changes, and of agents only.
// Each is a separate setting, so ending one never ends the other.

export type HaltSetting = "halted" | "agents-halted";

export function isHalt(setting: string): setting is HaltSetting {
  return setting === "halted" || setting === "agents-halted";
}

export interface Halt {
  readonly by: string;
  readonly at: number;
  readonly reason: string;
}

/** `what` is followed by “are halted”; `unhalt` is the command that ends it. */
export const haltTexts = {
  halted: { what: "All changes", unhalt: "unhalt" },
  "agents-halted": { what: "Agents", unhalt: "unhalt agents" },
} as const;
