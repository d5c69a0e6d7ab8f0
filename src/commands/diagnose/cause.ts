// A cause of trouble: a pure check over the facts, and its entry on the page of causes.
import type { Finding } from "./finding.ts";
import type { World } from "./world.ts";

/** In the order in which trouble spreads: what is found in one can explain what is found in those after it, never before. */
export const layers = [
  "control plane",
  "node",
  "namespace",
  "quota",
  "storage",
  "delivery",
  "pod",
  "configuration",
  "image",
  "container",
  "job",
  "rollout",
  "workload",
  "network",
  "signal",
] as const;
export type Layer = (typeof layers)[number];

export interface Cause {
  /** Stable: scripts and runbooks name it. */
  readonly slug: string;
  readonly layer: Layer;
  /** Nothing fails because of it yet. It is told in a small line, and where it weighs less than 50 only when asked for with --why. */
  readonly isRisk?: true;
  /** The layers whose trouble can bring it about, where not every earlier one can: no crash makes a certificate expire. */
  readonly comesFrom?: readonly Layer[];
  /** For the page of causes, a sentence or two each. */
  readonly means: string;
  readonly shownBy: string;
  readonly mend: string;
  readonly find: (world: World) => readonly Omit<Finding, "cause">[];
}
