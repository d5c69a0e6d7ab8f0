// Finds the Secrets that a change hands to containers. A new pod is compared with none, so each of its uses is new.

import type { V1Volume } from "@kubernetes/client-node";
import type { RiskFamily } from "../../approvals/risks/fact.ts";
import { changedPodSpecs, podSpecsOf } from "../../approvals/risks/pod-specs.ts";
import { at, type KubeValue, listAt, textAt } from "../../core/kube/fields.ts";
import { fullName } from "../../core/kube/kube.ts";
import { type Container, containersOf, type PodSpec } from "../../core/kube/pod-security/pod-spec.ts";
import { changedNames } from "../../kubernetes/env/changes.ts";
import { listEnvFrom } from "../../kubernetes/env/env-from.ts";
import { listSecretVariables, secretUseRisks } from "../../kubernetes/env/risks.ts";
import { listEnv } from "../../kubernetes/env/variables.ts";

export const newSecretUseRisks: RiskFamily = (change) => {
  const before = podSpecsOf(change.before);
  const uses = changedPodSpecs(change).flatMap((pod) => {
    const oldPod = before.find((old) => old.path.join("/") === pod.path.join("/"));
    return containersOf(pod).flatMap((container) => listNewUses(container, pod, oldPod));
  });
  return secretUseRisks(uses, fullName(change.object));
};

function listNewUses(current: Container, pod: PodSpec, oldPod: PodSpec | undefined): readonly string[] {
  const old = oldPod && containersOf(oldPod).find(({ name }) => name === current.name);
  const { container } = current;

  const after = listEnv(container);
  const changed = changedNames(listEnv(old?.container), after);
  const variables = listSecretVariables({ container, after, changed }, new Map()).map(({ says }) => says);

  const known = old && oldPod ? listWholeUses(old, oldPod) : [];
  return [...variables, ...listWholeUses(current, pod).filter((use) => !known.includes(use))];
}

/** A Secret that only the node uses, such as one that pulls images, reaches no container. */
function listWholeUses({ name, container }: Container, { spec }: PodSpec): readonly string[] {
  const asVariables = listEnvFrom(container)
    .filter(({ kind }) => kind === "Secret")
    .map((source) => `the variables of ${name} (from Secret ${source.name})`);

  const asFiles = listAt(container, "volumeMounts").flatMap((mount) => {
    const volume = listAt(spec, "volumes").find((one) => textAt(one, "name") === textAt(mount, "name"));
    return listSecretsOf(volume).map((secret) => `${textAt(mount, "mountPath")} (from ${secret})`);
  });
  return [...asVariables, ...asFiles];
}

function listSecretsOf(volume: KubeValue<V1Volume> | undefined): readonly string[] {
  const own = at(volume, "secret");
  const projected = listAt(volume, "projected", "sources").map((source) => at(source, "secret"));
  const sources = [
    { name: textAt(own, "secretName"), items: listAt(own, "items") },
    ...projected.map((source) => ({ name: textAt(source, "name"), items: listAt(source, "items") })),
  ];
  return sources
    .filter(({ name }) => name !== "")
    .flatMap(({ name, items }) =>
      items.length === 0 ? `Secret ${name}` : items.map((item) => `Secret ${name}, key ${textAt(item, "key")}`),
    );
}
