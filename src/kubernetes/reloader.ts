// Tells whether Stakater's Reloader restarts a workload for a ConfigMap or a Secret, and whether it has done so.
// Source: its pkg/common/common.go (ShouldReload) and internal/pkg/handler/upgrade.go, with its default options.

import { createHash } from "node:crypto";
import { RE2JS } from "re2js";
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../core/json/json.ts";
import { listContainers } from "../core/kube/containers.ts";
import type { PodOwner } from "./config-maps/pod-owners.ts";
import { findUses, sourceKind } from "./relations/config-map-uses.ts";
import { managedWrites, secondsAt } from "./writers.ts";

const [auto, search] = ["reloader.stakater.com/auto", "reloader.stakater.com/search"];

const annotationsOf = (object: Json): JsonObject => mapAt(object, "metadata", "annotations");
const splitList = (text: string): readonly string[] => text.split(",").map((item) => item.trim());
/** The spellings that Go's `strconv.ParseBool` takes. */
const isTrue = (text: string): boolean => /^(1|t|T|true|True|TRUE)$/.test(text);

interface Candidate {
  readonly object: JsonObject;
  readonly template: JsonObject;
  /** Its pods read some key of the ConfigMap. Reloader does not ask which. */
  readonly isUser: boolean;
}

export function willReload({ object, template, isUser }: Candidate, configMap: JsonObject): boolean {
  const [name, own] = [textAt(configMap, "metadata", "name"), annotationsOf(object)];
  const kind = sourceKind(configMap).toLowerCase();
  const [typedAuto, byName] = [`${kind}.reloader.stakater.com/auto`, `${kind}.reloader.stakater.com/reload`];
  if (annotationsOf(configMap)["reloader.stakater.com/ignore"] === "true") return false;
  if (splitList(textAt(own, `${kind}s.exclude.reloader.stakater.com/reload`)).includes(name)) return false;
  const annotations = [auto, typedAuto, search, byName].some((key) => key in own) ? own : annotationsOf(template);
  if (splitList(textAt(annotations, byName)).some((pattern) => matches(pattern, name))) return true;
  const isMatch = annotations[search] === "true" && annotationsOf(configMap)["reloader.stakater.com/match"] === "true";
  return isUser && (isMatch || isTrue(textAt(annotations, auto)) || isTrue(textAt(annotations, typedAuto)));
}

/** For a change of its values. A Rollout's annotations are those of the Deployment that holds its template. */
export function isReloadedFor(owner: PodOwner, configMap: JsonObject): boolean {
  const { ref, object } = owner.holder ?? owner;
  const { template } = owner;
  const uses = findUses(template.spec, sourceKind(configMap));
  const isUser = uses.some((use) => use.configMap === textAt(configMap, "metadata", "name"));
  return ref.kind.kind !== "Pod" && willReload({ object, template, isUser }, configMap);
}

/** Such a workload may be reloaded for an object that it does not use. */
export function hasReloadPatterns(owner: PodOwner): boolean {
  const keys = [(owner.holder ?? owner).object, owner.template].flatMap((one) => Object.keys(annotationsOf(one)));
  return keys.some((key) => key.endsWith(".reloader.stakater.com/reload"));
}

/** Reloader skips a pattern that does not compile. */
function matches(pattern: string, name: string): boolean {
  try {
    return pattern !== "" && RE2JS.compile(`^${pattern}$`).matcher(name).find();
  } catch {
    return false;
  }
}

/** Reloader sets this Rollout's `restartAt`, and leaves its template alone. */
export const reloadsByRestart = (rollout: JsonObject): boolean =>
  annotationsOf(rollout)["reloader.stakater.com/rollout-strategy"] === "restart";

/** For a Secret, whose hash the bot can't compute: it never holds the values that it reads. */
export const hasReloadedSince = (workload: JsonObject, ms: number): boolean =>
  managedWrites(workload).some(
    (write) => textAt(write, "manager") === "Reloader" && secondsAt(write, "time") * 1_000 > ms,
  );

/** Reloader writes a hash of the ConfigMap into a variable or into an annotation of the pods. */
export function hasReloaded(workload: JsonObject, configMap: JsonObject): boolean {
  const entries = ["data", "binaryData"].flatMap((part) => Object.entries(mapAt(configMap, part)));
  const sorted = entries.map(([key, value]) => Buffer.from(`${key}=${value}`)).toSorted(Buffer.compare);
  const hash = createHash("sha1").update(sorted.join(";")).digest("hex");
  const template = mapAt(workload, "spec", "template");
  return (
    textAt(annotationsOf(template), "reloader.stakater.com/last-reloaded-from").includes(hash) ||
    listContainers(template.spec, "app-first")
      .flatMap((container) => listAt(container, "env"))
      .some((variable) => textAt(variable, "name").startsWith("STAKATER_") && textAt(variable, "value") === hash)
  );
}
