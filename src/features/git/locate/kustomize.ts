// Finds candidates in the `images` and `replicas` of a kustomization, or of a Flux Kustomization.
import { dirname } from "node:path/posix";
import type { YamlNode } from "../../../core/ports/yaml-outline.ts";
import { type Assignment, below } from "../../../kubernetes/locate/assignments.ts";
import { fitOf, type Goal } from "../../../kubernetes/locate/goal.ts";
import { parseImage } from "../../../kubernetes/locate/image.ts";
import type { Candidate } from "./candidate.ts";
import type { Written } from "./in-place.ts";
import { itemsIn, textIn } from "./nodes.ts";

/** The entries that name the image. */
export function imageEntries({ input, document, prefix, node }: Written, goal: Goal): readonly Candidate[] {
  if (goal.kind !== "image") return [];
  const from = parseImage(String(goal.current));
  return itemsIn(node, "images").flatMap((entry, index): readonly Candidate[] => {
    if ((textIn(entry, "newName") || textIn(entry, "name")) !== from.name) return [];
    const assignments = below([...prefix, "images", index], entryChange(entry, goal));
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
    textIn(entry, key) === value ? [] : [{ path: [key], value: value === "" && hasOwnLine(key) ? undefined : value }];
  const hasDigestInTag = textIn(entry, "newTag").includes("@") && to.tag !== "";
  const version = hasDigestInTag ? set("newTag", to.version) : [...set("newTag", to.tag), ...set("digest", to.digest)];
  return [...(from.name === to.name ? [] : set("newName", to.name)), ...(from.version === to.version ? [] : version)];
}

/** A new entry in the app's outermost kustomization, or in one whose folder is named after the workload. */
export function kustomizeOverrides(kustomizations: readonly Written[], goal: Goal): readonly Candidate[] {
  if (goal.kind === "other") return [];
  return kustomizations.flatMap((one, index): readonly Candidate[] => {
    const { input, document, node } = one;
    const fit = Math.max(
      0,
      ...dirname(input.path)
        .split("/")
        .map((folder) => fitOf([folder], goal)),
    );
    if (input.isBase || (index > 0 && fit === 0) || imageEntries(one, goal).length > 0) return [];
    const list = goal.kind === "image" ? "images" : "replicas";
    const entries = itemsIn(node, list);
    const [fullName = ""] = goal.names;
    const [prefix, suffix] = [textIn(node, "namePrefix"), textIn(node, "nameSuffix")];
    const isRenamed = fullName.startsWith(prefix) && fullName.endsWith(suffix);
    const ownName = isRenamed ? fullName.slice(prefix.length, fullName.length - suffix.length) : fullName;
    const name = goal.kind === "image" ? parseImage(String(goal.current)).name : ownName;
    if (goal.kind === "replicas" && entries.some((entry) => textIn(entry, "name") === name)) return [];
    const keys = goal.kind === "image" ? entryChange(undefined, goal) : [{ path: ["count"], value: goal.value }];
    const assignments = below([list, entries.length], [{ path: ["name"], value: name }, ...keys]);
    return [{ input, document, path: [list], assignments, tier: "override", fit }];
  });
}
