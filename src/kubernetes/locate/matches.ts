// Finds the scalars that may give a field its present value, each with the assignments that would change it.

import { isScalar } from "../edits.ts";
import type { Assignment, Scalar } from "./assignments.ts";
import { type Goal, matchScore } from "./goal.ts";
import { endsImage, type ImageKeys, imageAttempts, nameKey, newEnding, parseImage } from "./image.ts";
import type { Leaf } from "./leaves.ts";

export interface Match<L extends Leaf> {
  readonly leaf: L;
  /** Ways to write the wanted value there, in the order in which they are tried. */
  readonly attempts: readonly (readonly Assignment[])[];
  readonly fit: number;
  /** The scalar is empty, so the value comes from elsewhere. */
  readonly isUnset: boolean;
}

const leafText = ({ value }: Leaf): string => String(value ?? "");
const leafKey = ({ path }: Leaf): string => String(path.at(-1));

export function findMatches<L extends Leaf>(leaves: readonly L[], goal: Goal): readonly Match<L>[] {
  const families = Map.groupBy(leaves, ({ path }) => path.slice(0, -1).join("\n"));
  return [...families.values()].flatMap((family) => {
    const siblings = new Map(family.map((leaf) => [leafKey(leaf), leafText(leaf)]));
    return family.flatMap((leaf) => {
      const found =
        goal.kind === "image" ? imageMatch(leaf, { tag: leaf.path, siblings }, goal) : valueMatch(leaf, goal);
      if (found === null || found.attempts.length === 0) return [];
      return [
        {
          leaf,
          attempts: found.attempts,
          fit: matchScore(leaf.labels, goal) + found.bonus,
          isUnset: leafText(leaf) === "",
        },
      ];
    });
  });
}

interface LeafMatch {
  readonly attempts: readonly (readonly Assignment[])[];
  readonly bonus: number;
}

const editMatch = ({ path }: Leaf, value: Scalar, bonus: number): LeafMatch => ({
  attempts: [[{ path, value }]],
  bonus,
});

function imageMatch(leaf: Leaf, keys: ImageKeys, goal: Goal): LeafMatch | null {
  const [current, wanted, text] = [String(goal.current ?? ""), String(goal.value), leafText(leaf)];
  const [from, to] = [parseImage(current), parseImage(wanted)];
  if (
    endsImage(current, text) &&
    (text === current ? leafKey(leaf) !== "name" || text !== from.name : from.version !== "")
  ) {
    const ending = newEnding(current, wanted, text);
    const isRenamed = leaf.path.at(-2) === "images" && typeof leaf.path.at(-1) === "number" && from.name !== to.name;
    if (isRenamed) return editMatch(leaf, `${from.name}=${wanted}`, 4);
    return ending === null ? null : editMatch(leaf, ending, 4);
  }
  // Argo CD's `kustomize.images` has `OLD=NEW`.
  if (text.endsWith(`=${current}`)) return editMatch(leaf, text.slice(0, -current.length) + wanted, 4);
  const hasName = nameKey(keys, from) !== undefined;
  const isTagKey = /tag$/i.test(leafKey(leaf));
  const hasOtherName = !hasName && !from.name.includes(keys.siblings.get("repository") ?? "");
  const isUnusedTag =
    isTagKey && (text === "" ? !hasOtherName : hasName && from.digest === keys.siblings.get("digest"));
  const isTag = text !== "" && (text === from.tag || text === from.version || `v${text}` === from.tag);
  if (!isTag && !isUnusedTag) return isDigest(leaf, keys, goal) ? editMatch(leaf, to.digest, 2) : null;
  // Some charts put the `v` before the tag themselves.
  const bare = `v${text}` === from.tag ? parseImage(wanted.replace(`:${to.tag}`, `:${to.tag.replace(/^v/, "")}`)) : to;
  const bonus =
    (hasName ? 4 : 0) + (hasOtherName ? -6 : 0) + (/tag|version/i.test(leaf.labels.slice(-2).join()) ? 0 : -4);
  return { attempts: imageAttempts(keys, from, bare), bonus };
}

/** Whether it is a digest without a sibling tag. */
function isDigest(leaf: Leaf, { siblings }: ImageKeys, goal: Goal): boolean {
  const digests = [goal.current, goal.value].map((image) => parseImage(String(image)).digest);
  return !digests.includes("") && leafText(leaf) === digests[0] && !siblings.has("tag");
}

function valueMatch(leaf: Leaf, goal: Goal): LeafMatch | null {
  const text = leafText(leaf);
  if (!isScalar(goal.value)) return null;
  if (goal.kind === "replicas") {
    const isReplicas = /replica|instances/i.test(leaf.labels.slice(-2).join());
    const isCount = isReplicas || /count$|size$|scale$/i.test(leafKey(leaf));
    const isSet = isCount && text === String(goal.current);
    return isSet || (text === "" && /replica(s|Count)$/i.test(leafKey(leaf)))
      ? editMatch(leaf, withOldType(leaf, goal.value), isReplicas ? 4 : 0)
      : null;
  }
  return isScalar(goal.current) && text === String(goal.current)
    ? editMatch(leaf, withOldType(leaf, goal.value), 0)
    : null;
}

/** Keeps the scalar's type: a parameter is a text, and a template may quote a number. */
export function withOldType({ value: old }: Leaf, value: Scalar): Scalar {
  if (typeof old === "string" && old !== "") return String(value);
  if (typeof old === "number" && /^(0|[1-9]\d{0,5})$/.test(String(value))) return Number(value);
  if (typeof old === "boolean" && /^(true|false)$/.test(String(value))) return String(value) === "true";
  return value;
}
