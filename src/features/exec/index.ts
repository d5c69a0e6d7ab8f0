// The feature that runs approved commands in pods.

import { isPodCommand } from "../../core/records/pod-command.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { podCommandEffect } from "./effect.ts";
import { closeRunsAtShutdown } from "./runs.ts";

export const execFeature: Feature = {
  name: "exec",
  effect: (deps, id, change, execution) =>
    isPodCommand(change) ? podCommandEffect({ deps, id, change, execution }) : null,
  run: ({ deps }, signal) => closeRunsAtShutdown(deps, signal),
};
