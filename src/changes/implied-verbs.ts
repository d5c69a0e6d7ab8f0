// Derives the basic verbs that a plan's calls imply, so that their policy rules apply too.
// An eviction is `delete` and a new image is `set image`, whichever verb made the plan.

import { at, type Json } from "../core/json/json.ts";
import { exactName, fullName } from "../core/kube/kube.ts";
import { distinct } from "../core/lists.ts";
import type { SameEffect } from "../core/policy/edited.ts";
import type { ImpliedQuestion, Place } from "../core/policy/policy.ts";
import { findCommit } from "../core/records/git.ts";
import type { PreviewedChange } from "../core/records/object-change.ts";
import { allObjectChanges, type Invocation, type Plan, type TypedObject } from "../core/records/plan.ts";
import { isPodCommand } from "../core/records/pod-command.ts";
import type { VerbTraits } from "../core/verbs/verb-traits.ts";
import { findImages } from "../kubernetes/find-images.ts";
import { countsAsApply, furtherEffects, isExempt, type Typed } from "./exceptions.ts";
import { objectPlace, placesOfChange } from "./object-places.ts";

/** The verb that the policy is asked about, and the intent of the verb that made the plan. */
export interface InvocationWithIntent extends Invocation {
  readonly intent: VerbTraits["intent"];
  /** The intent of the typed verb, where Helm's upgrade stands for it. */
  readonly typedIntent?: VerbTraits["intent"];
}

export function impliedByPlan(
  plan: Pick<Plan, "changes" | "typedObjects" | "typedAs" | "sets">,
  command: InvocationWithIntent,
  environmentOf: (cluster: string) => string,
): readonly ImpliedQuestion[] {
  const { changes, typedObjects = [] } = plan;
  const asTyped = describeTyped(plan, command);
  const commandsOf = (change: PreviewedChange): readonly ImpliedCommand[] => {
    const further = furtherEffects(change, asTyped).map((effect) => withTarget(change, effect));
    return distinct([...equivalentCommands(change, command.intent, typed), ...further]);
  };
  // Waiting commits are not part of what the verb does. They have their own questions.
  const commit = findCommit(changes);
  const waiting = commit?.waiting.objects ?? [];
  const objects = allObjectChanges(changes).filter((change) => !waiting.includes(change));
  const typed = typedObjects.filter(({ runBy }) => runBy === undefined);
  const placeOfTyped = ({ object, labels }: Pick<TypedObject, "object" | "labels">): Place => ({
    ...objectPlace(object),
    environment: environmentOf(object.cluster),
    ...(labels === null ? { labels: {}, labelsKnown: false } : { labels }),
  });
  const runsCommand = changes.some(isPodCommand);
  const callQuestions = objects.flatMap((change) => {
    const others = commandsOf(change).filter(
      // The container of a command replaces no workload's image.
      (cmd) => !isCoveredByCommand(cmd, command) && !(cmd.verb === "set image" && runsCommand),
    );
    const places = placesOfChange(change, environmentOf(change.object.cluster));
    return others.map((other) => ({
      ...atPlaces(other, places),
      args: other.verb === command.verb ? { ...command.args, ...other.args } : other.args,
    }));
  });
  // What happens to a Rollout's pods counts as happening to the Deployment in its workloadRef.
  const deploymentQuestions = typedObjects.flatMap((deployment) => {
    const change = objects.find(({ object }) => fullName(object) === deployment.runBy);
    if (change === undefined) return [];
    const places = placesOfChange(change, "").map((place) => ({ ...place, ...placeOfTyped(deployment) }));
    return [{ verb: command.verb, args: command.args }, ...commandsOf(change)].map((other) => ({
      ...atPlaces(other, places),
      args: other.args.target === undefined ? other.args : { ...other.args, target: exactName(deployment.object) },
    }));
  });
  const unchanged = [...typed, ...(commit?.hubApps ?? [])].map(placeOfTyped);
  return [...addTypedObjectQuestions(callQuestions, command, unchanged), ...deploymentQuestions];
}

type ImpliedCommand = Omit<ImpliedQuestion, "places"> & Pick<SameEffect, "configMap">;

/** Asks about an effect of a change that has these places. */
export function effectQuestion(change: PreviewedChange, effect: SameEffect, places: readonly Place[]): ImpliedQuestion {
  return atPlaces(withTarget(change, effect), places);
}

function withTarget({ object }: PreviewedChange, effect: SameEffect): ImpliedCommand {
  const { configMap: name } = effect;
  const target = name === undefined ? exactName(object) : `${object.cluster}:${object.namespace}/configmaps/${name}`;
  return { ...effect, args: { target, ...effect.args } };
}

/** The ConfigMap is not read, and may not exist yet. It counts with the labels of its user. */
function atPlaces({ configMap: name, ...command }: ImpliedCommand, places: readonly Place[]): ImpliedQuestion {
  if (name === undefined) return { ...command, places };

  const ofConfigMap = places.map(({ replicas: _, ...place }) => ({ ...place, kind: "configmap", name }));
  return { ...command, places: [...ofConfigMap, ...places] };
}

function describeTyped({ typedAs, sets = [] }: Pick<Plan, "typedAs" | "sets">, command: InvocationWithIntent): Typed {
  const verbs = typedAs === undefined ? [command.verb] : [command.verb, typedAs.verb];
  const intent = command.typedIntent ?? command.intent;
  return { verbs, intent, text: sets.map(({ value }) => value ?? "").join("\n") };
}

/** Whether the typed command has this verb, and names no other object or values. `*=IMAGE` covers every container. */
export function isCoveredByCommand({ verb, args }: Invocation, command: Invocation): boolean {
  const { images, ...others } = args;
  const typed = (command.args.images ?? images ?? "").split(" ");
  const isTyped = (pair: string): boolean => typed.includes(pair) || typed.includes(pair.replace(/^[^=]*/, "*"));
  return (
    verb === command.verb &&
    Object.entries(others).every(([name, value]) => (command.args[name] ?? value) === value) &&
    (images === undefined || images.split(" ").every(isTyped))
  );
}

/**
 * Each verb is also asked about the objects that were typed and do not change, such as the CronJob of a new Job.
 * An implied `delete` is not: the drain of a cordoned node deletes no node.
 */
export function addTypedObjectQuestions(
  implied: readonly ImpliedQuestion[],
  { verb, args }: Invocation,
  places: readonly Place[],
): readonly ImpliedQuestion[] {
  if (places.length === 0) return implied;
  const all = [{ verb, args }, ...implied.filter((q) => q.verb !== "delete")];
  const byCommand = new Map(all.map((q) => [JSON.stringify([q.verb, q.args]), q]));
  return [...implied, ...[...byCommand.values()].map((q) => ({ ...q, places }))];
}

/** The direct commands that would make this change. */
export function equivalentCommands(
  change: PreviewedChange,
  intent: InvocationWithIntent["intent"],
  typedObjects: readonly TypedObject[],
): readonly Invocation[] {
  const { object, operation, before, after } = change;
  const target = exactName(object);
  if (operation === "delete") return [{ verb: "delete", args: { target } }];
  const where = { cluster: object.cluster, ...(object.namespace === null ? {} : { namespace: object.namespace }) };
  const isApply = operation === "create" && before === null ? intent !== "grant" : countsAsApply(intent);
  const commands: Invocation[] = isApply ? [{ verb: "apply", args: where }] : [];
  const changedValue = (...path: readonly string[]): Json | undefined => {
    const value = at(after ?? undefined, ...path);
    return before === null || value === at(before, ...path) ? undefined : (value ?? false);
  };
  const replicas = changedValue("spec", "replicas");
  if (typeof replicas === "number") commands.push({ verb: "scale", args: { target, replicas: String(replicas) } });
  const isPaused = changedValue("spec", "paused");
  if (isPaused !== undefined) commands.push({ verb: isPaused === true ? "pause" : "resume", args: { target } });
  const isCordoned = changedValue("spec", "unschedulable");
  if (isCordoned !== undefined) commands.push({ verb: isCordoned === true ? "cordon" : "uncordon", args: { target } });
  if (changedValue("spec", "template", "metadata", "annotations", restartedAt) || changedValue("spec", "restartAt"))
    commands.push({ verb: "restart", args: { target } });
  const images = newImages(change, typedObjects);
  if (images.length > 0) commands.push({ verb: "set image", args: { target, images: images.join(" ") } });
  return commands.filter(({ verb }) => !isExempt(intent, verb));
}

const restartedAt = "kubectl.kubernetes.io/restartedAt";

/** A new object changes an image only where it is made from another one. */
function newImages({ before, after }: PreviewedChange, typedObjects: readonly TypedObject[]): readonly string[] {
  if (after === null || (before === null && typedObjects.length === 0)) return [];
  const oldImages = before === null ? typedObjects.flatMap(({ images }) => images) : findImages(before);
  return findImages(after).filter((image) => !oldImages.includes(image));
}
