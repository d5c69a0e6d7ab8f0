// Finds candidates in the `images` and `replicas` of a kustomization, or of a Flux Kustomization.
import { dirname } from "node:path/posix";
import { withoutHash } from "../../../core/kube/generated-name.ts";
import type { YamlNode } from "../../../core/ports/yaml-outline.ts";
import { type Assignment, withPrefix } from "../../../kubernetes/locate/assignments.ts";
import { type Goal, matchScore } from "../../../kubernetes/locate/goal.ts";
import { parseImage } from "../../../kubernetes/locate/image.ts";
import { isConfigMap } from "../../../kubernetes/locate/pairs.ts";
import type { Candidate } from "./candidate.ts";
import type { WrittenObject } from "./in-place.ts";
import { nodeItems, nodeText } from "./nodes.ts";

/** Returns a candidate for each `images` entry that names the image. */
export function imageEntryCandidates(
  { input, document, prefix, node }: WrittenObject,
  goal: Goal,
): readonly Candidate[] {
  if (goal.kind !== "image") return [];
  const from = parseImage(String(goal.current));
  return nodeItems(node, "images").flatMap((entry, index): readonly Candidate[] => {
    if ((nodeText(entry, "newName") || nodeText(entry, "name")) !== from.name) return [];
    const assignments = withPrefix([...prefix, "images", index], entryChange(entry, goal));
    const path = assignments.findLast(({ value }) => value)?.path ?? [];
    return [{ input, document, path, assignments, tier: input.isBase ? "base" : "written", fit: 30 }];
  });
}

/** Kustomize drops the old tag and the old digest as soon as an entry has one of the two. */
function entryChange(entry: YamlNode | undefined, goal: Goal): readonly Assignment[] {
  const [from, to] = [parseImage(String(goal.current)), parseImage(String(goal.value))];
  // A key is removed only where it has a line to itself.
  const hasOwnLine = (key: string) => entry?.kind === "map" && !entry.isFlow && entry.entries[0]?.key !== key;
  const set = (key: string, value: string) =>
    nodeText(entry, key) === value ? [] : [{ path: [key], value: value === "" && hasOwnLine(key) ? undefined : value }];
  const hasDigestInTag = nodeText(entry, "newTag").includes("@") && to.tag !== "";
  const version = hasDigestInTag ? set("newTag", to.version) : [...set("newTag", to.tag), ...set("digest", to.digest)];
  return [...(from.name === to.name ? [] : set("newName", to.name)), ...(from.version === to.version ? [] : version)];
}

/** The app's outermost kustomization, and those whose folder is named after the workload. */
export const ownKustomizations = (all: readonly WrittenObject[], goal: Goal): readonly WrittenObject[] =>
  all.filter((overlay, index) => !overlay.input.isBase && (index === 0 || folderMatchScore(overlay, goal) > 0));

function folderMatchScore({ input }: WrittenObject, goal: Goal): number {
  const folders = dirname(input.path).split("/");
  return Math.max(0, ...folders.map((folder) => matchScore([folder], goal)));
}

/** The workload's name before this kustomization adds its prefix and suffix, and before a generator's hash. */
export function nameWithoutAffixes({ node }: WrittenObject, { names: [rendered = ""], object }: Goal): string {
  const name = isConfigMap(object) ? withoutHash(rendered) : rendered;
  const [prefix, suffix] = [nodeText(node, "namePrefix"), nodeText(node, "nameSuffix")];
  return name.startsWith(prefix) && name.endsWith(suffix)
    ? name.slice(prefix.length, name.length - suffix.length)
    : name;
}

/** Proposes a new `images` or `replicas` entry. */
export function kustomizeOverrides(kustomizations: readonly WrittenObject[], goal: Goal): readonly Candidate[] {
  if (goal.kind === "other") return [];
  return ownKustomizations(kustomizations, goal).flatMap((overlay): readonly Candidate[] => {
    const { input, document, node } = overlay;
    if (imageEntryCandidates(overlay, goal).length > 0) return [];
    const list = goal.kind === "image" ? "images" : "replicas";
    const entries = nodeItems(node, list);
    const name = goal.kind === "image" ? parseImage(String(goal.current)).name : nameWithoutAffixes(overlay, goal);
    if (goal.kind === "replicas" && entries.some((entry) => nodeText(entry, "name") === name)) return [];
    const keys = goal.kind === "image" ? entryChange(undefined, goal) : [{ path: ["count"], value: goal.value }];
    const assignments = withPrefix([list, entries.length], [{ path: ["name"], value: name }, ...keys]);
    return [{ input, document, path: [list], assignments, tier: "override", fit: folderMatchScore(overlay, goal) }];
  });
}
