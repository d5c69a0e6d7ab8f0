// Recognises what belongs to an edit in other containers and objects: the same image, and the new names that it brings.
// The caller shows each of these objects, and the policy decides on it.
import { isDeepStrictEqual } from "node:util";
import { at } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { type Comparison, isNamed } from "./compare.ts";
import { type Difference, repeatsVersion, type TextChange } from "./consequences.ts";
import { hasValue, type Target, valueIn } from "./fields.ts";
import { fieldKind } from "./goal.ts";
import { parseImage } from "./image.ts";
import { hasHookAnnotation, isJob, renderedName } from "./pairs.ts";

type Pair = Comparison["changed"][number];

interface Followed extends Target {
  /** Another image with the same tag does not follow. */
  readonly isSameImageOnly?: boolean;
}

export const isRenamed = ({ before, after }: Pair): boolean => renderedName(before) !== renderedName(after);

/** The API server refuses this change of a Job that exists. */
export const changesJobTemplate = (pair: Pair): boolean =>
  isJob(pair.after) &&
  !isRenamed(pair) &&
  !isDeepStrictEqual(at(pair.before, "spec", "template"), at(pair.after, "spec", "template"));

/** Returns the differences that do not follow from the target's fields. */
export function withoutFollowers(
  extras: readonly Difference[],
  changed: Comparison["changed"],
  target: Followed,
): readonly Difference[] {
  const own = changed.find((pair) => isNamed(pair.before, target.workload));
  const images = target.fields
    .filter((field) => fieldKind(field) === "image" && own !== undefined && hasValue(own.after, field))
    .map((field): TextChange => [String(valueIn(own?.before, field)), String(field.value)])
    .filter(([from, to]) => from !== to);
  const names = changed
    .filter(isRenamed)
    .map(({ before, after }): TextChange => [renderedName(before), renderedName(after)]);
  return extras.filter((extra) => {
    const [old, now] = [at(extra.before, ...extra.path), at(extra.after, ...extra.path)];
    if (typeof old !== "string" || typeof now !== "string") return true;
    const followsImage = (image: TextChange) =>
      extra.path.at(-1) === "image"
        ? isFollowingImage(extra, { texts: [old, now], image }, target)
        : isArgument(extra) && repeatsVersion([old, now], image);
    return !(extra.path[0] === "spec" && images.some(followsImage)) && !isNewName(extra, [old, now], names);
  });
}

const runsOnce = (object: KubeObject): boolean => isJob(object) || hasHookAnnotation(object);

/**
 * An image of another repository follows where it serves this release, as one with the migrations does. In another
 * long-running workload it is another service, which nobody has asked to release.
 */
function isFollowingImage(
  { before, after, path }: Difference,
  { texts, image }: Readonly<Record<"texts" | "image", TextChange>>,
  target: Followed,
): boolean {
  if (isDeepStrictEqual(texts, image)) return true;
  const [old, now] = [parseImage(texts[0]), parseImage(texts[1])];
  const [from, to] = [parseImage(image[0]), parseImage(image[1])];
  // A digest belongs to one image.
  if (target.isSameImageOnly === true || now.digest !== "" || to.digest !== "") return false;
  if (old.name !== now.name && (old.name !== from.name || now.name !== to.name)) return false;
  const servesRelease =
    old.name === from.name ||
    isNamed(before, target.workload) ||
    path.includes("initContainers") ||
    after.kind === "CronJob" ||
    runsOnce(after);
  return servesRelease && repeatsVersion([old.tag, now.tag], image);
}

/** A variable of a container that gets the image, or what a Job is told, such as the release that it announces. */
function isArgument({ before, after, path }: Difference): boolean {
  const isVariable = path.at(-3) === "env" && path.at(-1) === "value";
  if (runsOnce(after)) return isVariable || path.at(-2) === "args" || path.at(-2) === "command";
  const image = [...path.slice(0, -3), "image"];
  return isVariable && at(before, ...image) !== at(after, ...image);
}

/** The name of a renamed object, or a reference to it in a pod. One in a Role, say, would give a right. */
function isNewName(extra: Difference, [old, now]: TextChange, names: readonly TextChange[]): boolean {
  const isInPod = extra.path[0] === "spec" && (extra.path.includes("template") || extra.after.kind === "Pod");
  const renamed = names.reduce((text, [from, to]) => text.replaceAll(from, () => to), old);
  return (isInPod || isRenamed(extra)) && renamed === now;
}
