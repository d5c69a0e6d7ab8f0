// Builds the Job that runs a command once from a workload's pod template, and says how its pod differs.

import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { commandLabel, escapeExpansion } from "../../core/kube/command-pods.ts";
import { dayMs, minuteMs } from "../../core/time/duration.ts";
import { ownStartupProbe, probeFromReadiness } from "./job-sidecars.ts";

export interface JobInput {
  readonly template: JsonObject;
  readonly container: string;
  readonly command: readonly string[];
  readonly timeoutMs: number;
  readonly requestId: string;
  /** The names of a StatefulSet's claim templates. */
  readonly claimTemplates: readonly string[];
  /** The claims that only one node can mount. */
  readonly singleNodeClaims: readonly string[];
  /** Kubernetes 1.29 or later, which has native sidecars and `podReplacementPolicy`. */
  readonly hasSidecars: boolean;
  /** Waits only for the template's startup probes: all of them, or those of its native sidecars. */
  readonly onlyProbes?: "all" | "native";
}

/** The pod's own deadline keeps its log, and the Job's deletes it. So the Job's comes later, for a pod that never starts. */
export const jobDeadlineMarginMs = 2 * minuteMs;
/** The bot deletes the Job once it has saved the output. It may be down for this long. */
const keptMs = 3 * dayMs;

const defaultContainerKey = "kubectl.kubernetes.io/default-container";
const controllerLabels = [
  ...["pod-template-hash", "rollouts-pod-template-hash", "controller-revision-hash"],
  ...["job-name", "controller-uid"].flatMap((key) => [key, `batch.kubernetes.io/${key}`]),
];
const ownNameFields = ["hostname", "subdomain", "setHostnameAsFQDN", "hostnameOverride"];
const restartFields = ["livenessProbe", "readinessProbe", "restartPolicy", "restartPolicyRules", "resizePolicy"];

const without = (object: Json | undefined, keys: readonly string[]): JsonObject =>
  Object.fromEntries(Object.entries(mapAt(object)).filter(([key]) => !keys.includes(key)));
const seconds = (ms: number): number => Math.ceil(ms / 1_000);
const nameOf = (item: Json): string => textAt(item, "name");
const isSidecar = (container: Json): boolean => at(container, "restartPolicy") === "Always";

/** The container that `kubectl exec` would take. */
export function defaultContainerName(template: JsonObject): string {
  const names = listAt(template, "spec", "containers").map(nameOf);
  const annotated = textAt(template, "metadata", "annotations", defaultContainerKey);
  return names.includes(annotated) ? annotated : (names[0] ?? "");
}

export function buildJobSpec(input: JobInput): JsonObject {
  const { template, container, timeoutMs, requestId, hasSidecars } = input;
  const labels = { ...without(at(template, "metadata", "labels"), controllerLabels), [commandLabel]: requestId };
  const annotations = {
    ...mapAt(template, "metadata", "annotations"),
    [defaultContainerKey]: container,
    // There is only one try, so no node autoscaler should end it.
    "cluster-autoscaler.kubernetes.io/safe-to-evict": "false",
    "karpenter.sh/do-not-disrupt": "true",
  };
  const rules = [{ action: "FailJob", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] }];
  return {
    backoffLimit: 0,
    ...(hasSidecars && { podReplacementPolicy: "Failed", podFailurePolicy: { rules } }),
    activeDeadlineSeconds: seconds(timeoutMs + jobDeadlineMarginMs),
    ttlSecondsAfterFinished: seconds(keptMs),
    template: { metadata: { labels, annotations }, spec: buildPodSpec(input) },
  };
}

function buildPodSpec(input: JobInput): JsonObject {
  const { template, timeoutMs, claimTemplates } = input;
  const spec = mapAt(template, "spec");
  const initContainers = buildInitContainers(input);
  const volumes = [
    ...listAt(spec, "volumes").filter((volume) => !claimTemplates.includes(nameOf(volume))),
    ...claimTemplates.map((name) => ({ name, emptyDir: {} })),
  ];
  const affinity = buildAffinity(input);
  return {
    ...without(spec, [...ownNameFields, "affinity", "topologySpreadConstraints", "initContainers", "volumes"]),
    ...(Object.keys(affinity).length > 0 && { affinity }),
    ...(initContainers.length > 0 && { initContainers }),
    ...(volumes.length > 0 && { volumes }),
    containers: [buildMainContainer(input)],
    restartPolicy: "Never",
    activeDeadlineSeconds: seconds(timeoutMs),
    // Nothing sets this condition, so the pod is never ready.
    readinessGates: [{ conditionType: "countersign.dev/never-ready" }],
  };
}

function buildMainContainer({ template, container, command, timeoutMs }: JobInput): JsonObject {
  const source = listAt(template, "spec", "containers").find((item) => nameOf(item) === container);
  const dropped = [...restartFields, "startupProbe", "lifecycle", "args", "ports", "stdin", "stdinOnce", "tty"];
  return {
    ...without(source, dropped),
    command: escapeExpansion(command),
    // The other policy copies the end of the log into the pod's status, which everybody can read.
    terminationMessagePolicy: "File",
    // Some load balancers take a pod as soon as its containers are ready. This probe never runs, so that one never is.
    readinessProbe: { tcpSocket: { port: 1 }, initialDelaySeconds: seconds(timeoutMs + dayMs) },
  };
}

function buildInitContainers(input: JobInput): readonly JsonObject[] {
  const { template, onlyProbes } = input;
  const spec = mapAt(template, "spec");
  const init = listAt(spec, "initContainers");
  const { kept } = sortOthers(input);
  const absent = listAt(spec, "containers").filter((item) => !kept.includes(item));
  // They start in this order, so a later one is absent too until the probe has passed.
  const ordered = [...init, ...kept];
  const absentFor = (item: Json) => [...absent, ...ordered.slice(ordered.lastIndexOf(item) + 1)];
  const added = (item: Json) => (onlyProbes === undefined ? probeFromReadiness(item, absentFor(item)) : undefined);
  const probeOfKept = (item: Json) => {
    if (onlyProbes === undefined) return ownStartupProbe(item, absent) ?? added(item);
    return onlyProbes === "all" ? at(item, "startupProbe") : undefined;
  };
  // A native sidecar may need what a later init container prepares.
  const probeOfInit = (item: Json, index: number) =>
    at(item, "startupProbe") ?? (init.slice(index).every(isSidecar) ? added(item) : undefined);
  const keepsRunning = { restartPolicy: "Always" };
  return [
    ...init.map((item, index) => ({
      ...asHelper(spec, item, probeOfInit(item, index)),
      ...(isSidecar(item) && keepsRunning),
    })),
    ...kept.map((item) => ({ ...asHelper(spec, item, probeOfKept(item)), ...keepsRunning })),
  ];
}

/** On the node's network every port is a host port, and a probe may refer to one by name. */
function asHelper(spec: JsonObject, container: Json, startupProbe: Json | undefined): JsonObject {
  const isOnHost = spec.hostNetwork === true;
  const ports = isOnHost ? [] : listAt(container, "ports").map((port) => without(port, ["hostPort", "hostIP"]));
  return {
    ...without(container, [...restartFields, "ports", "startupProbe"]),
    ...(ports.length > 0 && { ports }),
    ...(!isOnHost && startupProbe !== undefined && { startupProbe }),
  };
}

/** The default container is the application itself, of which no further copy should start. */
function sortOthers({ template, container, hasSidecars }: JobInput): Record<"kept" | "leftOut", readonly Json[]> {
  const others = listAt(template, "spec", "containers").filter((item) => nameOf(item) !== container);
  const kept = others.filter((item) => hasSidecars && nameOf(item) !== defaultContainerName(template));
  return { kept, leftOut: others.filter((item) => !kept.includes(item)) };
}

const required = "requiredDuringSchedulingIgnoredDuringExecution";

/** The scheduler waives an affinity that only the pod itself matches, so it also starts while the workload has no pod. */
function buildAffinity({ template, singleNodeClaims }: JobInput): JsonObject {
  const affinity = without(at(template, "spec", "affinity"), ["podAntiAffinity"]);
  const matchLabels = without(at(template, "metadata", "labels"), controllerLabels);
  if (singleNodeClaims.length === 0 || Object.keys(matchLabels).length === 0) return affinity;
  const beside = { labelSelector: { matchLabels }, topologyKey: "kubernetes.io/hostname" };
  const terms = [...listAt(affinity, "podAffinity", required), beside];
  return { ...affinity, podAffinity: { ...mapAt(affinity, "podAffinity"), [required]: terms } };
}

/** Returns a line for the card about each thing that approvers would not expect. */
export function describeJobPod(input: JobInput): readonly string[] {
  const { template, claimTemplates, singleNodeClaims } = input;
  const init = listAt(template, "spec", "initContainers");
  const { kept, leftOut } = sortOthers(input);
  const notAwaited = buildInitContainers(input).filter((item) => isSidecar(item) && item.startupProbe === undefined);
  const lists: readonly (readonly [string, readonly string[]])[] = [
    ["Init containers that run again first", init.filter((item) => !isSidecar(item)).map(nameOf)],
    ["Containers that run beside it until it ends", [...init.filter(isSidecar), ...kept].map(nameOf)],
    ["It may start before these are ready", notAwaited.map(nameOf)],
    ["Containers that are left out", leftOut.map(nameOf)],
    ["Volumes that are empty here, without the data of any pod", claimTemplates],
    ["Volumes that it shares with the workload, on the same node", singleNodeClaims],
  ];
  const avoidsPods = listAt(template, "spec", "affinity", "podAntiAffinity", required).length > 0;
  return [
    ...lists.filter(([, names]) => names.length > 0).map(([text, names]) => `${text}: ${names.join(", ")}`),
    ...(avoidsPods ? ["The workload's anti-affinity may keep it from starting, or the workload off its node."] : []),
  ];
}
