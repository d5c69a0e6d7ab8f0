// Finds ConfigMaps, Secrets or keys that pods need and that do not exist.

import { findOperator } from "../../commands/cluster/edits/other-owner.ts";
import { at, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { listContainers } from "../../core/kube/containers.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { containersOf, isActivePod } from "../../kubernetes/health/containers.ts";
import type { Cause } from "../cause.ts";
import { faultFields, type NextStep } from "../finding.ts";
import { nameOf } from "../object-names.ts";
import {
  formatPodCount,
  groupPodsBySymptom,
  nameInSameNamespace,
  problemSince,
  workloadFindingFields,
} from "../pod-groups.ts";
import { recentChangeEvidence } from "../recent-change.ts";
import { findBlamedRelease, rollbackSteps, type TemplateFieldPicker } from "../release.ts";
import type { Snapshot } from "../snapshot.ts";
import { brokenReferenceSteps } from "../variable-steps.ts";

/** The kubelet's messages, from k8s.io/kubernetes pkg/kubelet/kubelet_pods.go and pkg/volume. */
const missingObjectPattern = /(configmap|secret)s? "([^"/]+(?:\/[^"]+)?)" not found/i;
const missingItemPattern = /for volume "([^"]+)".*references non-existent (config|secret) key: (\S+)/;
const missingKeyPattern = /couldn't find key (\S+) in (ConfigMap|Secret) ([^\s/]+)\/(\S+)/i;

interface MissingSetting {
  readonly kind: "ConfigMap" | "Secret";
  readonly name: string;
  /** The missing key, or "" if the whole object is missing. */
  readonly entry: string;
}

/** A key that a volume lacks is recognized only with the pod, since the kubelet names just the volume. */
export function parseMissingSetting(text: string, pod?: KubeObject): MissingSetting | null {
  const item = missingItemPattern.exec(text);
  if (item !== null) return findMissingItem(pod, item);
  const entry = missingKeyPattern.exec(text);
  if (entry !== null) return { kind: parseKind(entry[2]), name: entry[4] ?? "", entry: entry[1] ?? "" };
  const object = missingObjectPattern.exec(text);
  if (object?.[2] === undefined) return null;
  return { kind: parseKind(object[1]), name: object[2].split("/").at(-1) ?? "", entry: "" };
}

function findMissingItem(
  pod: KubeObject | undefined,
  [, volumeName, word, entry = ""]: RegExpExecArray,
): MissingSetting | null {
  const volume = listAt(pod, "spec", "volumes").find((candidate) => textAt(candidate, "name") === volumeName);
  const source = [volume, ...listAt(volume, "projected", "sources")]
    .map((candidate) => at(candidate, word === "secret" ? "secret" : "configMap"))
    .find((candidate) => listAt(candidate, "items").some((item) => textAt(item, "key") === entry));
  const name = textAt(source, "name") || textAt(source, "secretName");
  return name === "" ? null : { kind: parseKind(word), name, entry };
}

/** Once a container of the pod has started, its volumes are mounted, whatever older events say. */
export const isBeforeFirstStart = (pod: KubeObject): boolean =>
  containersOf(pod).every(
    ({ state, lastEnd }) => state !== "running" && (state !== "terminated" || lastEnd?.exitCode !== 0),
  );

/** Tests whether a template names the object, and also the key if only a key is missing. */
const usesSetting =
  ({ name, entry }: MissingSetting): TemplateFieldPicker =>
  ({ spec }) => {
    const containers = listContainers(spec, "init-first");
    const sources = [
      ...listAt(spec, "volumes").map((volume) => ({ ...mapAt(volume), name: null })),
      ...containers.flatMap((container) => [
        ...listAt(container, "envFrom"),
        ...listAt(container, "env").map((v) => at(v, "valueFrom")),
      ]),
    ].map((source) => JSON.stringify(source ?? null));
    const quotedNames = [name, entry].filter((word) => word !== "").map((word) => JSON.stringify(word));
    return sources.some(
      (text) => quotedNames.every((word) => text.includes(word)) && !text.includes('"optional":true'),
    );
  };

const parseKind = (word = ""): MissingSetting["kind"] => (word.toLowerCase() === "secret" ? "Secret" : "ConfigMap");

function findSymptom(snapshot: Snapshot, pod: KubeObject) {
  if (!isActivePod(pod)) return null;
  const waits = containersOf(pod).filter(({ waits }) =>
    ["CreateContainerConfigError", "ContainerCreating", "PodInitializing"].includes(waits),
  );
  if (waits.length === 0) return null;
  const eventMessages = snapshot
    .events(nameOf(pod))
    .filter((event) => ["Failed", "FailedMount"].includes(textAt(event, "reason")) && isBeforeFirstStart(pod))
    .map((event) => textAt(event, "message"));
  for (const reported of [...waits.map(({ waitsBecause }) => waitsBecause), ...eventMessages]) {
    const lacking = parseMissingSetting(reported, pod);
    if (lacking === null) continue;
    // The setting may have been created since the event, and then the kubelet's next attempt succeeds.
    const existing = snapshot.get(nameInSameNamespace(pod, lacking.kind, lacking.name));
    if (existing !== undefined && (lacking.entry === "" || hasEntry(existing, lacking.entry))) continue;
    const since = problemSince(snapshot, pod, ["Failed", "FailedMount"]);
    return { key: `${lacking.kind} ${lacking.name} ${lacking.entry}`, since, said: reported, lacking };
  }
  return null;
}

const hasEntry = (object: KubeObject, entry: string): boolean =>
  ["data", "binaryData"].some((part) => at(object, part, entry) !== undefined);

/** The button opens the form for the key's value, which only a person knows. */
function fixStep({ kind, name, entry }: MissingSetting, existing: KubeObject | undefined): NextStep {
  if (entry === "") return { kind: "edit", message: `Create the ${kind} ${name}.` };
  const isEditable =
    kind === "ConfigMap" &&
    existing !== undefined &&
    existing.immutable !== true &&
    /^\w[\w.-]{0,252}$/.test(entry) &&
    findOperator(existing, [["data", entry]]) === null;
  return isEditable
    ? { kind: "run", label: `Add ${entry}`, verb: "set config", on: nameOf(existing), flags: `--from-file=${entry}` }
    : { kind: "edit", message: `Add ${entry} to the ${kind} ${name}.` };
}

const settingsCause = (
  docs: Pick<Cause, "slug" | "means" | "fix">,
  matches: (missingSetting: MissingSetting) => boolean,
): Cause => ({
  ...docs,
  layer: "configuration",
  shownBy: "The kubelet names what it misses, and it is not in the cluster.",
  find: (snapshot) =>
    groupPodsBySymptom(snapshot, (pod) => {
      const symptom = findSymptom(snapshot, pod);
      return symptom !== null && matches(symptom.lacking) ? symptom : null;
    }).map((group) => {
      const { lacking, said } = group.sign;
      const object = nameInSameNamespace(group.workload, lacking.kind, lacking.name);
      const existing = snapshot.get(object);
      const release = findBlamedRelease(snapshot, group, usesSetting(lacking));
      const fix = fixStep(lacking, existing);
      const title = `${lacking.kind} ${lacking.name}`;
      return {
        ...workloadFindingFields(group),
        object,
        ...faultFields(
          `${formatPodCount(snapshot, group)} can't start`,
          `the ${title} ${lacking.entry === "" ? "does not exist" : `has no entry ${lacking.entry}`}`,
        ),
        evidence: [
          { message: said, weight: 75 },
          ...(existing === undefined && !snapshot.isAbsent(object)
            ? []
            : [
                {
                  message:
                    existing === undefined
                      ? `${title} was looked for and is not there.`
                      : `${title} is there, without this entry.`,
                  weight: 20,
                },
              ]),
          ...(existing === undefined ? [] : recentChangeEvidence(existing, group.since)),
          ...(release?.evidence ?? []),
        ],
        next: [
          ...rollbackSteps(release, group.workload),
          fix,
          ...(fix.kind === "edit" && lacking.kind === "ConfigMap"
            ? brokenReferenceSteps(group.workload, lacking.name, lacking.entry)
            : []),
        ],
      };
    }),
});

export const missingSettingCauses: readonly Cause[] = [
  settingsCause(
    {
      slug: "missing-configmap",
      means: "Pods need a ConfigMap that does not exist.",
      fix: "Create it, or roll back the revision that asks for it.",
    },
    ({ kind, entry }) => kind === "ConfigMap" && entry === "",
  ),
  settingsCause(
    {
      slug: "missing-secret",
      means: "Pods need a Secret that does not exist.",
      fix: "Create it, or see why the tool that should make it did not.",
    },
    ({ kind, entry }) => kind === "Secret" && entry === "",
  ),
  settingsCause(
    {
      slug: "missing-entry",
      means: "Pods need an entry of a ConfigMap or Secret that is not in it.",
      fix: "Put the entry back, or roll back the revision that asks for it.",
    },
    ({ entry }) => entry !== "",
  ),
];
