// What the kubelet says of a pod or node with the annotation countersign.test/fate. The texts are Go templates over the pod.
// Source: k8s.io/kubernetes pkg/kubelet. What it only passes on is worded as by containerd, runc and the network plugin.

export type KubeletEvent = readonly [type: "Normal" | "Warning", reason: string, message: string];

/** Of a pod with one container, which runs unless it `waits` or the pod `fails`. */
export interface PodFate {
  readonly waits?: readonly [reason: string, message: string];
  /** Its run before this one, or this one where the pod `fails`. */
  readonly ended?: { readonly exitCode: number; readonly reason: string; readonly message?: string };
  readonly fails?: readonly [reason: string, message: string];
  /** What keeps a pod that runs from being ready. */
  readonly unready?: "probe" | "startup" | "gate";
  /** Its only init container does not end. */
  readonly runsInit?: true;
  /** Its first container has ended well, and its second one runs. */
  readonly isHalfDone?: true;
  /** It happens to the pod's only init container, a sidecar. */
  readonly isOfSidecar?: true;
  readonly events?: readonly KubeletEvent[];
}

const name = "{{ $container.name }}";
const image = "{{ $container.image }}";
const pod = "{{ .metadata.name }}_{{ .metadata.namespace }}({{ .metadata.uid }})";
const volume = "(index .spec.volumes 0)";
const entry = "(index $container.env 0).valueFrom.configMapKeyRef";
const warning = (reason: string, message: string): KubeletEvent => ["Warning", reason, message];

const error = { exitCode: 1, reason: "Error" };
const killed = { exitCode: 137, reason: "Error" };
const outOfMemory = { exitCode: 137, reason: "OOMKilled" };

const backsOff = (ended: NonNullable<PodFate["ended"]>, ...events: readonly KubeletEvent[]): PodFate => ({
  ended,
  waits: ["CrashLoopBackOff", `back-off 40s restarting failed container=${name} pod=${pod}`],
  events: [...events, warning("BackOff", `Back-off restarting failed container ${name} in pod ${pod}`)],
});
const misconfigured = (message: string): PodFate => ({
  waits: ["CreateContainerConfigError", message],
  events: [warning("Failed", `Error: ${message}`)],
});
const creating = (...events: readonly KubeletEvent[]): PodFate => ({ waits: ["ContainerCreating", ""], events });
const notMounted = (why: string): KubeletEvent =>
  warning("FailedMount", `MountVolume.SetUp failed for volume "{{ ${volume}.name }}" : ${why}`);
const ends = (reason: string, message: string): PodFate => ({ fails: [reason, message], ended: killed });
const evicted = (message: string): PodFate => ({ ...ends("Evicted", message), events: [warning("Evicted", message)] });

const pullError = (why: string): string =>
  `failed to pull and unpack image "${image}": failed to resolve reference "${image}": ${why}`;
const pullFailed = (why: string): KubeletEvent =>
  warning("Failed", `Failed to pull image "${image}": ${pullError(why)}`);
const notPulled = (why: string): PodFate => ({
  waits: ["ImagePullBackOff", `Back-off pulling image "${image}": ErrImagePull: ${pullError(why)}`],
  events: [pullFailed(why), warning("Failed", "Error: ImagePullBackOff")],
});
const manifest = "https://{{ regexReplaceAll `^([^/]+)/(.+):` $container.image `$1/v2/$2/manifests/` }}";
const answered = (status: string): string => `unexpected status from HEAD request to ${manifest}: ${status}`;
const noRegistry = `failed to do request: Head "${manifest}": dial tcp: lookup registry.example: no such host`;
const neverPulled = `Container image "${image}" is not present with pull policy of Never`;

const unhealthy = (probe: string, why = "HTTP probe failed with statuscode: 503"): KubeletEvent =>
  warning("Unhealthy", `${probe} probe failed: ${why}`);
const refused = "dial tcp 10.1.0.9:{{ $container.readinessProbe.tcpSocket.port }}: connect: connection refused";
const noAddress = warning(
  "FailedCreatePodSandBox",
  'Failed to create pod sandbox: rpc error: code = Unknown desc = failed to setup network for sandbox "{{ sha256sum .metadata.uid }}": plugin type="bridge" failed (add): failed to allocate for range 0: no IP addresses available in range set: 10.1.0.1-10.1.0.254',
);
const noCommand =
  'failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: exec: "{{ index $container.command 0 }}": executable file not found in $PATH: unknown';
const noConfigMap = notMounted(`configmap "{{ ${volume}.configMap.name }}" not found`);
const noDirectory = notMounted(`hostPath type check failed: {{ ${volume}.hostPath.path }} is not a directory`);

/** Those that end in `-once` are over: the pod is ready, and the traces are still there. */
export const podFates = {
  runs: {},
  creating: creating(),
  unready: { unready: "probe" },
  exits: backsOff(error),
  "exits-once": { ended: error },
  "exits-cleanly": backsOff({ exitCode: 0, reason: "Completed" }),
  "init-runs": { waits: ["PodInitializing", ""], runsInit: true },
  "first-ends": { unready: "probe", isHalfDone: true },
  "no-cpus": { waits: ["PreStartHookError", "not enough cpus available to satisfy request"] },
  "no-cgroup": creating(warning("FailedCreatePodContainer", "unable to ensure pod container exists: no space left")),
  "out-of-memory": backsOff(outOfMemory),
  "out-of-memory-once": { ended: outOfMemory },
  "no-command": backsOff(
    { exitCode: 128, reason: "StartError", message: noCommand },
    warning("Failed", `Error: ${noCommand}`),
  ),
  "hook-fails": backsOff(killed, warning("FailedPostStartHook", "PostStartHook failed"), [
    "Normal",
    "Killing",
    "FailedPostStartHook",
  ]),
  "hook-fails-once": { ended: killed, events: [warning("FailedPostStartHook", "PostStartHook failed")] },
  "runs-as-root": misconfigured(
    `container has runAsNonRoot and image will run as root (pod: "${pod}", container: ${name})`,
  ),

  "liveness-fails": backsOff(killed, unhealthy("Liveness"), [
    "Normal",
    "Killing",
    `Container ${name} failed liveness probe, will be restarted`,
  ]),
  "liveness-fails-once": { events: [unhealthy("Liveness")] },
  "sidecar-liveness-fails": {
    ...backsOff(killed, unhealthy("Liveness"), ["Normal", "Killing", `Init container ${name} failed liveness probe`]),
    isOfSidecar: true,
  },
  "startup-fails": { unready: "startup", events: [unhealthy("Startup")] },
  "readiness-fails": { unready: "probe", events: [unhealthy("Readiness")] },
  "readiness-fails-once": { events: [unhealthy("Readiness")] },
  "readiness-refused": { unready: "probe", events: [unhealthy("Readiness", refused)] },
  "readiness-refused-once": { events: [unhealthy("Readiness", refused)] },
  "gate-unmet": { unready: "gate" },

  "no-configmap": creating(noConfigMap),
  "no-configmap-once": { events: [noConfigMap] },
  "no-secret": misconfigured('secret "{{ (index $container.envFrom 0).secretRef.name }}" not found'),
  "no-entry": misconfigured(
    `couldn't find key {{ ${entry}.key }} in ConfigMap {{ .metadata.namespace }}/{{ ${entry}.name }}`,
  ),
  "no-directory": creating(noDirectory),
  "no-directory-once": { events: [noDirectory] },
  "no-address": creating(noAddress),
  "no-address-once": { events: [noAddress] },

  "invalid-name": { waits: ["InvalidImageName", `couldn't parse image name "${image}": invalid reference format`] },
  "pull-not-found": notPulled(`${image}: not found`),
  "pull-denied": notPulled(answered("401 Unauthorized")),
  "pull-limited": notPulled(answered("429 Too Many Requests")),
  "pull-unreachable": notPulled(noRegistry),
  "pull-unreachable-once": { events: [pullFailed(noRegistry)] },
  "pull-never": { waits: ["ErrImageNeverPull", neverPulled], events: [warning("ErrImageNeverPull", neverPulled)] },

  evicted: evicted("The node was low on resource: memory. Threshold quantity: 100Mi, available: 51200Ki. "),
  "over-disk-limit": evicted("Pod ephemeral local storage usage exceeds the total limit of containers 1Gi. "),
  "over-deadline": ends("DeadlineExceeded", "Pod was active on the node longer than the specified deadline"),
  preempted: ends("Preempting", "Preempted in order to admit critical pod"),
  "shut-down": ends("Terminated", "Pod was terminated in response to imminent node shutdown."),
  rejected: {
    fails: [
      "OutOfcpu",
      "Pod was rejected: Node didn't have enough resource: cpu, requested: 100, used: 15950, capacity: 16000",
    ],
  },
} as const satisfies Readonly<Record<string, PodFate>>;

/** The condition that becomes True. */
export const nodeFates = {
  "memory-pressure": ["MemoryPressure", "KubeletHasInsufficientMemory", "kubelet has insufficient memory available"],
  "disk-pressure": ["DiskPressure", "KubeletHasDiskPressure", "kubelet has disk pressure"],
  "pid-pressure": ["PIDPressure", "KubeletHasInsufficientPID", "kubelet has insufficient PID available"],
  "no-network": ["NetworkUnavailable", "NoRouteCreated", "RouteController failed to create a route"],
} as const;
