// Lists the kinds and fields whose effect the bot knows. For any other, the forecast says that it does not know.

import { isJsonObject, type Json } from "../../core/json/json.ts";
import { resourceName } from "../../core/kube/kube.ts";
import { isBuiltInGroup } from "../../core/policy/built-in-groups.ts";
import { formatList } from "../../core/text/format-list.ts";
import { fieldDifferences } from "../diff.ts";
import { controllerReference } from "../gitops/claimed-owners.ts";
import { editsRunningRevision } from "./edited-revision.ts";
import { type Finding, unknown, type Write } from "./finding.ts";

/** Paths as `fieldDifferences` spells them, without the keys of lists. Each covers all below it. */
type Fields = readonly string[];

const under = (prefix: string, names: string): Fields => names.split(/\s+/).map((name) => `${prefix}.${name}`);

const containerFields = `name image imagePullPolicy command args workingDir env envFrom resources resizePolicy lifecycle
  ports volumeMounts livenessProbe readinessProbe startupProbe securityContext stdin stdinOnce tty
  terminationMessagePath terminationMessagePolicy`;

const volumeFields = "name configMap secret projected downwardAPI emptyDir persistentVolumeClaim hostPath";

/** The pods are replaced, and have a node. Whether their program then works is checked after the change. */
function podTemplate(prefix: string): Fields {
  const spec = `${prefix}.spec`;
  return [
    `${prefix}.metadata`,
    ...under(`${spec}.containers`, containerFields),
    ...under(`${spec}.initContainers`, `${containerFields} restartPolicy`),
    ...under(`${spec}.volumes`, volumeFields),
    ...under(`${spec}.affinity`, "nodeAffinity"),
    ...under(`${spec}.affinity.podAffinity`, "preferredDuringSchedulingIgnoredDuringExecution"),
    ...under(`${spec}.affinity.podAntiAffinity`, "preferredDuringSchedulingIgnoredDuringExecution"),
    ...under(
      spec,
      `nodeSelector tolerations serviceAccount serviceAccountName automountServiceAccountToken imagePullSecrets
      securityContext terminationGracePeriodSeconds activeDeadlineSeconds restartPolicy dnsConfig dnsPolicy hostAliases
      hostname hostnameOverride subdomain setHostnameAsFQDN enableServiceLinks shareProcessNamespace hostIPC hostPID
      hostUsers resources`,
    ),
  ];
}

const metadata = under("metadata", "labels annotations finalizers ownerReferences generateName");

const jobFields = `suspend parallelism completions activeDeadlineSeconds backoffLimit backoffLimitPerIndex maxFailedIndexes
  ttlSecondsAfterFinished podFailurePolicy podReplacementPolicy successPolicy completionMode`;

const workload = [
  ...metadata,
  ...under("spec", "replicas minReadySeconds revisionHistoryLimit"),
  ...podTemplate("spec.template"),
];

/** `all`: other risks tell of any change of this kind, or it is read only when somebody asks for it. */
const knownFields: Readonly<Record<string, Fields | "all">> = {
  "deployments.apps": [...workload, ...under("spec", "strategy paused progressDeadlineSeconds")],
  "statefulsets.apps": [...workload, ...under("spec", "updateStrategy ordinals persistentVolumeClaimRetentionPolicy")],
  "daemonsets.apps": [...workload, "spec.updateStrategy"],
  "replicasets.apps": workload,
  "controllerrevisions.apps": metadata,
  "jobs.batch": [...metadata, ...under("spec", jobFields)],
  "cronjobs.batch": [
    ...metadata,
    ...under("spec", "schedule timeZone suspend concurrencyPolicy startingDeadlineSeconds"),
    ...under("spec", "successfulJobsHistoryLimit failedJobsHistoryLimit jobTemplate.metadata"),
    ...under("spec.jobTemplate.spec", jobFields),
    ...podTemplate("spec.jobTemplate.spec.template"),
  ],
  pods: [...metadata, ...under("spec", "ephemeralContainers tolerations containers.image containers.resources")],
  nodes: [...under("metadata", "labels finalizers ownerReferences"), ...under("spec", "taints unschedulable")],
  namespaces: ["metadata.finalizers", "metadata.ownerReferences"],
  services: [
    ...metadata,
    ...under(
      "spec",
      `selector ports type externalName externalIPs loadBalancerSourceRanges sessionAffinity sessionAffinityConfig
      publishNotReadyAddresses trafficDistribution allocateLoadBalancerNodePorts healthCheckNodePort`,
    ),
  ],
  "ingresses.networking.k8s.io": [...metadata, ...under("spec", "rules defaultBackend tls")],
  persistentvolumeclaims: [...under("metadata", "labels finalizers ownerReferences"), "spec.resources"],
  configmaps: "all",
  secrets: "all",
  serviceaccounts: "all",
  "networkpolicies.networking.k8s.io": "all",
  "poddisruptionbudgets.policy": "all",
  "horizontalpodautoscalers.autoscaling": "all",
  "roles.rbac.authorization.k8s.io": "all",
  "rolebindings.rbac.authorization.k8s.io": "all",
  "clusterroles.rbac.authorization.k8s.io": "all",
  "clusterrolebindings.rbac.authorization.k8s.io": "all",
  "customresourcedefinitions.apiextensions.k8s.io": "all",
};

/** A custom kind has its risks from the catalogue, or `not-classified`. */
export function checkKnown(write: Write): readonly Finding[] {
  const { object, before, after } = write;
  if (write.found !== undefined || !isBuiltInGroup(object.kind.group)) return [];

  const title = `${object.kind.kind} ${object.name}`;
  const known = knownFields[resourceName(object)];
  if (known === undefined)
    return [unknown(write, `The bot can't tell what the cluster does after this change of ${title}.`)];
  if (known === "all" || before === null || after === null) return [];

  const paths = findUnknownPaths(write, listRevisionFields(write) ?? known);
  return paths.length === 0
    ? []
    : [unknown(write, `The bot can't tell what ${formatList(paths, 3)} of ${title} will do.`)];
}

/** A controller reads nearly all of a revision that it made. */
function listRevisionFields(write: Write): Fields | undefined {
  const isRevision = ["ReplicaSet", "ControllerRevision"].includes(write.object.kind.kind);
  if (!isRevision || controllerReference(write.before ?? {}) === undefined) return undefined;

  const fields = ["metadata.annotations", "metadata.finalizers"];
  return editsRunningRevision(write) ? [...fields, "spec.template"] : fields;
}

/** A part that is added or removed whole, such as a container, is judged by the fields in it. */
function findUnknownPaths({ before, after }: Write, known: Fields): readonly string[] {
  const isCovered = (path: string): boolean => known.some((field) => `${path}.`.startsWith(`${field}.`));
  const judge = (path: string, values: readonly Json[]): readonly string[] => {
    if (isCovered(path)) return [];
    if (!known.some((field) => field.startsWith(`${path}.`))) return [path];

    const entries = values.flat().flatMap((value) => (isJsonObject(value) ? Object.entries(value) : []));
    return entries.flatMap(([key, value]) => judge(`${path}.${key}`, [value]));
  };

  const paths = fieldDifferences(before, after)
    .filter(({ path }) => !path.endsWith(" (order)") && !path.startsWith("status"))
    .flatMap(({ path, ...values }) => judge(withoutKeys(path), [values.before ?? null, values.after ?? null]));
  return [...new Set(paths)];
}

const withoutKeys = (path: string): string => path.replaceAll(/\[(?:"(?:\\.|[^"\\])*"|[^\]]*)\]/g, "");
