// Recognizes a command that runs in a pod among a plan's changes.

import { listAt, textAt } from "../json/json.ts";
import type { ObjectRef } from "../kube/kube.ts";
import type { Change, EffectChange } from "./plan.ts";

/** The name of both the verb and its effect. */
export const execEffect = "exec";

/** The effect's `input`, all of which is in the digest. */
export type PodCommandInput = {
  readonly mode: "exec" | "job" | "ephemeral";
  readonly container: string;
  /** Exactly the arguments that are sent. */
  readonly command: readonly string[];
  /** Sent as standard input. Without it, the command gets none. */
  readonly script?: string;
  /** The name that the configuration gives it. Absent for a free command. */
  readonly name?: string;
  readonly timeoutMs: number;
};

export interface PodCommand extends PodCommandInput {
  /** The pod's controller, or the pod itself if it has none. */
  readonly workload: ObjectRef;
  /** null for a Job, whose pod does not exist yet. */
  readonly pod: ObjectRef | null;
}

/** An outside system may have an effect of the same name, but never one with `objects`. */
export const isPodCommand = (change: Change): change is EffectChange & Required<Pick<EffectChange, "objects">> =>
  change.kind === "effect" && change.effect === execEffect && change.objects !== undefined;

export function findPodCommand(changes: readonly Change[]): PodCommand | null {
  const change = changes.find(isPodCommand);
  const objects = change?.objects.map(({ object }) => object) ?? [];
  const [workload] = objects;
  if (change === undefined || workload === undefined) return null;
  const input = change.input as PodCommandInput;
  const pod = objects.find(({ kind }) => kind.group === "" && kind.kind === "Pod") ?? null;
  // An ended request may have had its input erased.
  const command = listAt(change.input, "command").map(String);
  return { ...input, container: textAt(change.input, "container"), command, workload, pod };
}
