// Builds the plan of a command in a running pod.

import type { V1Pod } from "@kubernetes/client-node";
import { draft, formatObjectInProse } from "../../changes/drafts/change.ts";
import { digestOf, shortDigest } from "../../core/json/digest.ts";
import { at, type Kube, mapAt, textAt } from "../../core/kube/fields.ts";
import { fullName, labelsOf } from "../../core/kube/kube.ts";
import type { AnyWorkload } from "../../core/kube/shapes.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import type { Draft, EffectChange } from "../../core/records/plan.ts";
import { execEffect, type PodCommandInput, type PodFacts } from "../../core/records/pod-command.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { chooseContainer } from "../../kubernetes/live/choose-container.ts";
import { type ChosenPod, podRevision } from "../../kubernetes/live/choose-pod.ts";
import { listHostRisks, listSecretsAndToken } from "./container.ts";

/** `container` is the typed one, if any. */
export type WantedCommand = Omit<PodCommandInput, "mode" | "container" | "image"> & {
  readonly container: string | undefined;
};

export function draftPodCommand(chosen: ChosenPod, wanted: WantedCommand): Draft | Refusal {
  const { pod, owners, isInterchangeable } = chosen;
  const container = chooseContainer(pod, wanted.container);
  if (isRefusal(container)) return container;
  const { ref: workload } = owners[0] ?? pod;
  const podObject: Kube<V1Pod> = pod.object;
  const spec = mapAt(podObject, "spec");
  const input: PodCommandInput = { ...wanted, mode: "exec", container: textAt(container, "name") };
  const before: PodFacts = {
    ...(!isInterchangeable && { pod: `${pod.ref.name} (${pod.ref.uid})` }),
    revision: podRevision(pod.object),
    template: shortDigest(
      digestOf(owners.map(({ object }: { object: Kube<AnyWorkload> }) => at(object, "spec", "template") ?? null)),
    ),
    image: textAt(container, "image"),
    serviceAccount: textAt(spec, "serviceAccountName") || "default",
    secrets: listSecretsAndToken(spec, container),
  };
  const on = fullName(workload);
  const objects = [...owners, pod].map(({ ref, object }) => ({ object: ref, labels: labelsOf(object) }));
  const change: EffectChange = { kind: "effect", system: "kubernetes", effect: execEffect, on, input, before, objects };
  return draft({
    title: `Run ${formatCommandInTitle(wanted)} in ${formatObjectInProse(isInterchangeable ? workload : pod.ref)}`,
    changes: [change],
    goals: [{ kind: "effect", change: 0 }],
    undo: noUndo,
    risks: [...(wanted.name === undefined ? [freeCommandRisk(on)] : []), ...listHostRisks(pod.object, on)],
    // The command's own time limit must come first, so that its output is saved before the request ends.
    verifyWithinMs: wanted.timeoutMs + minuteMs,
  });
}

/** Tells requests apart in lists. The program is whole or absent, and the dots say that the card has more. */
export function formatCommandInTitle({ name, command, script }: WantedCommand): string {
  if (name !== undefined) return name;
  const [program = "", ...args] = command;
  // A word with only a leading slash could be taken for the bot's own command.
  if (!/^(?!\/[^/]*$)[\w./-]{1,30}$/.test(program)) return "a command";
  return `a command (${program}${args.length > 0 || script !== undefined ? " …" : ""})`;
}

export const noUndo = { kind: "none", because: "not possible. The bot can't know what a command changes." } as const;

export const freeCommandRisk = (object: string): RiskFact => ({
  kind: "free-command",
  level: "high",
  says: "The command can read and change whatever the container can. There is no dry run.",
  object,
});
