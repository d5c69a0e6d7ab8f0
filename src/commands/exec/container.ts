// Lists what a process in a container can reach.

import type { V1Container, V1Pod, V1PodSpec, V1Volume } from "@kubernetes/client-node";
import { listContainers } from "../../core/kube/containers.ts";
import { at, type Kube, type KubeValue, listAt, mapAt, textAt } from "../../core/kube/fields.ts";
import { baselineViolations, hostPaths } from "../../core/kube/pod-security/baseline.ts";
import { hostNamespaceFields } from "../../core/kube/pod-security/pod-spec.ts";
import type { RiskFact } from "../../core/policy/risk.ts";

/** Where processes see each other, one can read the variables and files of all containers through /proc. */
export function listReadableSecrets(spec: Kube<V1PodSpec>, container: Kube<V1Container>): readonly string[] {
  const seesOthers = spec.shareProcessNamespace === true || spec.hostPID === true;
  const containers = seesOthers ? listContainers(spec, "all") : [container];
  const mounted = new Set(
    containers.flatMap((item) => listAt(item, "volumeMounts")).map((mount) => textAt(mount, "name")),
  );
  const names = [
    ...containers
      .flatMap((item) => listAt(item, "env"))
      .map((variable) => textAt(variable, "valueFrom", "secretKeyRef", "name")),
    ...containers.flatMap((item) => listAt(item, "envFrom")).map((source) => textAt(source, "secretRef", "name")),
    ...listAt(spec, "volumes").flatMap((volume) => (mounted.has(textAt(volume, "name")) ? volumeSecrets(volume) : [])),
  ];
  return [...new Set(names)].filter((name) => name !== "").sort();
}

const token = "the service account's token";

/** Admission adds the token's volume, so no template shows it. Only the pod's own refusal rules it out here. */
export function listSecretsAndToken(spec: Kube<V1PodSpec>, container: Kube<V1Container>): readonly string[] {
  const secrets = listReadableSecrets(spec, container);
  const isKnown = secrets.includes(token) || spec.automountServiceAccountToken === false;
  return isKnown ? secrets : [...secrets, `${token} (unless the account turns that off)`];
}

function volumeSecrets(volume: KubeValue<V1Volume>): readonly string[] {
  const projected = listAt(volume, "projected", "sources").map((source) =>
    at(source, "serviceAccountToken") === undefined ? textAt(source, "secret", "name") : token,
  );
  const provider = textAt(volume, "csi", "volumeAttributes", "secretProviderClass");
  const driver = textAt(volume, "csi", "driver");
  const source = provider === "" ? driver && `the CSI driver ${driver}` : `the SecretProviderClass ${provider}`;
  return [textAt(volume, "secret", "secretName"), ...projected, source && `what ${source} mounts`];
}

/** How a command could get from this pod to its node. `object` names the workload, since the pod may be replaced. */
export function listHostRisks(pod: Kube<V1Pod>, object: string): readonly RiskFact[] {
  const spec = mapAt(pod, "spec");
  const privileges = baselineViolations({ path: ["spec"], spec, annotations: mapAt(pod, "metadata", "annotations") });
  const namespaces = hostNamespaceFields.filter((field) => spec[field] === true);
  const found = [
    ["pod-privileged", "Only the privileged Pod Security level admits the pod", privileges],
    ["host-path", "The pod mounts paths of its node", hostPaths(spec)],
    ["host-namespace", "The pod shares its node's namespaces", namespaces],
  ] as const;
  return found
    .filter(([, , reasons]) => reasons.length > 0)
    .map(([kind, text, reasons]) => ({ kind, level: "high", says: `${text}: ${reasons.join("; ")}.`, object }));
}
