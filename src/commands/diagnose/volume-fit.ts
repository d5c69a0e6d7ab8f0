// Says why no existing PersistentVolume fits a claim. Source: k8s.io/component-helpers storage/volume, FindMatchingVolume.
import { at, listAt, textAt } from "../../core/json/json.ts";
import { type KubeObject, labelsOf } from "../../core/kube/kube.ts";
import { bytesOf } from "../../kubernetes/quantity.ts";
import { selectorMatches, selectorText } from "../../kubernetes/selector.ts";
import { nameOf } from "./named.ts";
import type { World } from "./world.ts";

/** The volume that the claim names, or else those of its class. Free ones come first. */
export function candidatesFor(world: World, claim: KubeObject): readonly KubeObject[] {
  const named = textAt(claim, "spec", "volumeName");
  const isFree = (volume: KubeObject) => Number(at(volume, "spec", "claimRef") === undefined);
  return world
    .all("PersistentVolume")
    .filter((volume) => (named === "" ? classOf(volume) === classOf(claim) : nameOf(volume).name === named))
    .toSorted((a, b) => isFree(b) - isFree(a));
}

const classOf = (object: KubeObject): string => textAt(object, "spec", "storageClassName");
const modeOf = (object: KubeObject): string => textAt(object, "spec", "volumeMode") || "Filesystem";

/** Returns text to follow the volume's name, or "" if the volume fits. */
export function misfitOf(volume: KubeObject, claim: KubeObject): string {
  const holder = at(volume, "spec", "claimRef");
  const isOwn =
    ["name", "namespace"].every((part) => textAt(holder, part) === textAt(claim, "metadata", part)) &&
    ["", textAt(claim, "metadata", "uid")].includes(textAt(holder, "uid"));
  if (holder !== undefined && !isOwn)
    return textAt(volume, "status", "phase") === "Released"
      ? "is Released: its spec.claimRef still names a deleted claim"
      : "belongs to another claim";
  if (classOf(volume) !== classOf(claim)) return `has the class "${classOf(volume)}", not "${classOf(claim)}"`;
  const offered = listAt(volume, "spec", "accessModes");
  const lacking = listAt(claim, "spec", "accessModes").filter((mode) => !offered.includes(mode));
  if (lacking.length > 0) return `has the access mode ${offered.join(", ")}, not ${lacking.join(", ")}`;
  const [size, asked] = [
    textAt(volume, "spec", "capacity", "storage"),
    textAt(claim, "spec", "resources", "requests", "storage"),
  ];
  if (bytesOf(size) < bytesOf(asked)) return `has ${size}, less than ${asked}`;
  if (modeOf(volume) !== modeOf(claim)) return `has the volume mode ${modeOf(volume)}, not ${modeOf(claim)}`;
  const selector = at(claim, "spec", "selector");
  return selector === undefined || selectorMatches(selector, labelsOf(volume)) ? "" : `lacks ${selectorText(selector)}`;
}
