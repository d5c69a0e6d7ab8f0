// The feature that runs approved commands in pods.

import { isPodCommand } from "../../core/records/pod-command.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { podCommandEffect } from "./effect.ts";
import { endCommand, endCommandLater } from "./end-command.ts";
import { containerEffect } from "./follow-container.ts";
import { closeRunsAtShutdown } from "./runs.ts";

export const execFeature: Feature = {
  name: "exec",
  effect(deps, id, change, execution) {
    if (!isPodCommand(change)) return null;
    const isStream = change.input.mode === "exec";
    return isStream ? podCommandEffect({ deps, id, change, execution }) : containerEffect(deps, id, execution);
  },
  onTransition: endCommandLater,
  jobs: { "end-command": ({ deps }, job) => endCommand(deps, job) },
  run: ({ deps }, signal) => closeRunsAtShutdown(deps, signal),
};
