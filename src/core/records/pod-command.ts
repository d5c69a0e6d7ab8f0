// Recognizes a command that runs in a pod among a plan's changes.

import { digestOfText } from "../json/digest.ts";
import { type JsonObject, listAt, textAt } from "../json/json.ts";
import { fullName, type ObjectRef } from "../kube/kube.ts";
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
  /** The image of the ephemeral container. `container` is then its target. */
  readonly image?: string;
  /** With `name`: its entry's description, and the digest of what the entry runs. */
  readonly description?: string;
  readonly version?: string;
  readonly timeoutMs: number;
};

export const maxJobTimeoutMs = 24 * 3_600_000;

/** The effect's `before`: what approvers know of the pod. All of it is in the digest. */
export type PodFacts = {
  /** Name and uid, where no other pod may take its place. */
  readonly pod?: string;
  readonly revision: string;
  /** A digest of the workload's pod template, which changes before any pod does. */
  readonly template: string;
  readonly image: string;
  readonly serviceAccount: string;
  readonly secrets: readonly string[];
};

export const mayStillRun = "The command may have ended in any way, or may still run. It is not sent again.";
export const jobIsBeingDeleted = "Its Job is being deleted. The command may still run until the bot says otherwise.";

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

/** What the audit log keeps of a command, right before it is sent. */
export function podCommandDetails(changes: readonly Change[]): JsonObject {
  const found = findPodCommand(changes);
  if (found === null) return {};
  const { pod, container, command, script, mode, image } = found;
  const input = script === undefined ? {} : { script, scriptDigest: digestOfText(script) };
  return {
    pod: pod && fullName(pod),
    container,
    argv: command,
    ...input,
    ...(mode !== "exec" && { mode }),
    ...(image && { image }),
  };
}
