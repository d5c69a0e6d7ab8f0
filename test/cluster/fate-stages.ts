// The stages by which kwok plays the fates. Each is played once, so that what a test finds does not depend on when it looks.
import { type KubeletEvent, nodeFates, type PodFate, podFates } from "./fates.ts";

export const fateKey = "countersign.test/fate";

/** A file for kwok's --config. */
export const fateStages = (): string =>
  [...Object.entries<PodFate>(podFates).map(podStage), ...Object.entries(nodeFates).map(nodeStage)]
    .map((one) => JSON.stringify(one))
    .join("\n---\n");

const now = "{{ Now }}";

/** `isDue` is in jq's language. */
const stage = (kind: string, fate: string, { isDue, steps }: { isDue: string; steps: readonly object[] }) => ({
  apiVersion: "kwok.x-k8s.io/v1alpha1",
  kind: "Stage",
  metadata: { name: `${kind.toLowerCase()}-fate-${fate}` },
  spec: {
    resourceRef: { apiGroup: "v1", kind },
    selector: {
      matchAnnotations: { [fateKey]: fate },
      matchExpressions: [{ key: `.metadata.deletionTimestamp == null and ${isDue}`, operator: "In", values: ["true"] }],
    },
    steps,
  },
});
const setStatus = (template: string) => ({ patch: { subresource: "status", root: "status", template } });

function nodeStage([fate, [type, reason, message]]: readonly [string, readonly string[]]) {
  const conditions = [{ type, status: "True", reason, message, lastHeartbeatTime: now, lastTransitionTime: now }];
  return stage("Node", fate, {
    isDue: `any(.status.conditions[]?; .type == "${type}" and .status == "False")`,
    steps: [setStatus(JSON.stringify({ conditions }))],
  });
}

function podStage([name, fate]: readonly [string, PodFate]) {
  const template = (value: object): string =>
    `{{ $container := index .spec.${fate.isOfSidecar ? "initContainers" : "containers"} 0 }}${JSON.stringify(value)}`;
  // kwok's own step for events takes no template.
  const events = (fate.events ?? []).map((one, index) => ({ apply: { template: template(eventOf(one, index)) } }));
  return stage("Pod", name, {
    isDue: fate.fails ? '.status.phase != "Failed"' : ".status.startTime == null",
    steps: [...events, setStatus(template(fate.fails ? failed(fate, fate.fails) : alive(fate)))],
  });
}

const eventOf = ([type, reason, message]: KubeletEvent, index: number) => ({
  apiVersion: "v1",
  kind: "Event",
  metadata: { name: `{{ .metadata.name }}.${index}` },
  involvedObject: {
    apiVersion: "v1",
    kind: "Pod",
    uid: "{{ .metadata.uid }}",
    namespace: "{{ .metadata.namespace }}",
    name: "{{ .metadata.name }}",
  },
  type,
  reason,
  message,
  count: 1,
  firstTimestamp: now,
  lastTimestamp: now,
  source: { component: "kubelet", host: "{{ .spec.nodeName }}" },
});

/** True, unless there is a reason why not. */
const condition = (type: string, unreadyReason?: { readonly reason: string; readonly message?: string }) => ({
  type,
  status: unreadyReason ? "False" : "True",
  lastTransitionTime: now,
  ...unreadyReason,
});
const running = (container: string) => ({
  name: `{{ ${container}.name }}`,
  image: `{{ ${container}.image }}`,
  imageID: "",
  ready: true,
  started: true,
  restartCount: 0,
  state: { running: { startedAt: now } },
});
const terminated = (ended: PodFate["ended"]) => ({ terminated: { ...ended, startedAt: now, finishedAt: now } });

const failed = ({ ended }: PodFate, [reason, message]: readonly string[]) => ({
  phase: "Failed",
  reason,
  message,
  startTime: "{{ or .status.startTime Now }}",
  ...(ended && {
    conditions: ["Ready", "ContainersReady"].map((type) => condition(type, { reason: "PodFailed" })),
    containerStatuses: [{ ...running("$container"), ready: false, started: false, state: terminated(ended) }],
  }),
});

const notReady = { reason: "ContainersNotReady", message: "containers with unready status: [{{ $container.name }}]" };
const gated = {
  reason: "ReadinessGatesNotReady",
  message:
    'corresponding condition of pod readiness gate "{{ (index .spec.readinessGates 0).conditionType }}" does not exist.',
};

function alive({ waits, ended, unready, isOfSidecar, runsInit, isHalfDone }: PodFate) {
  const unreadyReason = waits || unready === "probe" || unready === "startup" ? notReady : undefined;
  const container = {
    ...running("$container"),
    ready: unreadyReason === undefined,
    ...(unready === "startup" && { started: false }),
    ...(isHalfDone && { started: false, state: terminated({ exitCode: 0, reason: "Completed" }) }),
    ...(waits && { started: false, state: { waiting: { reason: waits[0], message: waits[1] } } }),
    ...(ended && { restartCount: waits ? 3 : 1, lastState: terminated(ended) }),
  };
  const podIP = "{{ PodIPWith .spec.nodeName false .metadata.uid .metadata.name .metadata.namespace }}";
  return {
    phase: waits && !ended ? "Pending" : "Running",
    startTime: now,
    hostIP: "{{ NodeIPWith .spec.nodeName }}",
    ...(waits?.[0] !== "ContainerCreating" && { podIP }),
    conditions: [
      condition("Initialized"),
      condition("ContainersReady", unreadyReason),
      condition("Ready", unready === "gate" ? gated : unreadyReason),
    ],
    initContainerStatuses: isOfSidecar
      ? [container]
      : runsInit
        ? [{ ...running("(index .spec.initContainers 0)"), ready: false }]
        : [],
    containerStatuses: [
      isOfSidecar ? running("(index .spec.containers 0)") : container,
      ...(isHalfDone ? [running("(index .spec.containers 1)")] : []),
    ],
  };
}
