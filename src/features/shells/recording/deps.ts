// What recordings need of the bot.

import type { Config } from "../../../core/config/config.ts";
import type { Deps } from "../../../dispatch/deps.ts";

export interface RecordingDeps extends Pick<Deps, "store" | "clock" | "log" | "nudge"> {
  readonly channels: Pick<Deps["channels"], "audit">;
  readonly inForce: () => Pick<Config, "recordings">;
}

export const megabyte = 1_000_000;
