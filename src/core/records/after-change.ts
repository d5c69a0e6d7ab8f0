// Types for the check after a change: which workloads it is about, how they were before, and whether the change helped.

import type { Digest } from "../json/digest.ts";
import type { ObjectRef } from "../kube/kube.ts";

export interface AfterChangeConfig {
  readonly enabled: boolean;
  readonly windowMs: number;
}

/** Stored with the claim, so before the first write. */
export interface AfterChange {
  /** How long the check goes on after the request has ended. It also runs while the rollout does. */
  readonly windowMs: number;
  readonly workloads: readonly CheckedWorkload[];
  /** How many more the change is about, which are not checked. */
  readonly leftOut?: number;
  /** Absent until there is something to say. */
  readonly verdict?: ChangeVerdict;
  /** When the check ended. The verdict is final then. */
  readonly closedAt?: number;
}

export interface CheckedWorkload {
  readonly object: ObjectRef;
  /** null: its pods could not be read. */
  readonly before: PodFigures | null;
  /** Its spec as the change left it, without `replicas`. Absent where the plan does not say: the first check adds it. */
  readonly spec?: Digest;
  readonly replicas?: number;
}

/** Pods that are being deleted or have ended are not counted. */
export interface PodFigures {
  readonly total: number;
  readonly ready: number;
  /** Pods in which a container crashed lately. */
  readonly restarting: number;
  /** Other pods that can't start, such as for a missing image. */
  readonly stuck: number;
}

export interface ChangeVerdict {
  /** `unknown`: data is missing, or somebody else's change came first. */
  readonly kind: "worse" | "better" | "same" | "unknown";
  /** "Errors fell from 31 % to 0.2 %." Only for those who may read what it is made of. */
  readonly says: string;
  /** The same without figures, for everybody who may see the request. */
  readonly brief: string;
  /** Whether all readers of the card may read `says`. */
  readonly isOnCard: boolean;
  /** The keys of the metrics servers whose figures are in `says`. */
  readonly servers: readonly string[];
  /** One of the workloads was changed, replaced or deleted after this change. The check ends with that. */
  readonly isChangedSince: boolean;
  readonly at: number;
}

interface Checked {
  readonly afterChange?: AfterChange;
  readonly endedAt: number | null;
}

/** null while the request runs, and where nothing is checked. */
export function windowEndOf({ afterChange, endedAt }: Checked): number | null {
  return afterChange === undefined || endedAt === null ? null : endedAt + afterChange.windowMs;
}

/** The verdict as the request's card words it. */
export const verdictOnCard = ({ isOnCard, says, brief }: ChangeVerdict): string => (isOnCard ? says : brief);
