// Lists changes of a pod that gain a privilege, and some that gain none. The bot and its admission policy must agree on each.

const container = { name: "app", image: "registry.test/app:v1" };

export const podOf = (ofContainer: object = {}, ofPod: object = {}): object => ({
  containers: [{ ...container, ...ofContainer }],
  ...ofPod,
});

const secured = (securityContext: object): object => podOf({ securityContext });
const mounting = (path: string, readOnly: boolean, more: object = {}): object =>
  podOf(
    { volumeMounts: [{ name: "node", mountPath: "/node", readOnly }], ...more },
    { volumes: [{ name: "node", hostPath: { path } }] },
  );

export const logAgent = mounting("/var/log", true);
export const privileged = secured({ privileged: true });

type Sample = readonly [name: string, before: object, after: object];

export const gains: readonly Sample[] = [
  ["privileged", podOf(), privileged],
  [
    "an init container",
    podOf(),
    podOf({}, { initContainers: [{ ...container, name: "setup", securityContext: { privileged: true } }] }),
  ],
  ["hostNetwork", podOf(), podOf({}, { hostNetwork: true })],
  ["hostPID", podOf(), podOf({}, { hostPID: true })],
  ["hostIPC", logAgent, { ...logAgent, hostIPC: true }],
  ["a host mount", podOf(), logAgent],
  ["another host path", logAgent, mounting("/", true)],
  ["writing a host path", logAgent, mounting("/var/log", false)],
  ["a capability", secured({ capabilities: { add: ["IPC_LOCK"] } }), secured({ capabilities: { add: ["SYS_ADMIN"] } })],
  ["a host port", podOf(), podOf({ ports: [{ containerPort: 80, hostPort: 80 }] })],
  ["no seccomp profile", podOf(), secured({ seccompProfile: { type: "Unconfined" } })],
  ["no AppArmor profile", podOf(), podOf({}, { securityContext: { appArmorProfile: { type: "Unconfined" } } })],
  ["an SELinux type", podOf(), secured({ seLinuxOptions: { type: "spc_t" } })],
  ["a sysctl", podOf(), podOf({}, { securityContext: { sysctls: [{ name: "kernel.msgmax", value: "1" }] } })],
  ["a probe of another host", podOf(), podOf({ livenessProbe: { tcpSocket: { host: "db.example", port: 80 } } })],
];

export const noGains: readonly Sample[] = [
  ["another image with a host mount", logAgent, mounting("/var/log", true, { image: "registry.test/app:v2" })],
  ["another name", privileged, podOf({ name: "agent", securityContext: { privileged: true } })],
  ["only reading a host path", mounting("/var/log", false), logAgent],
  ["losing a privilege", privileged, podOf()],
  ["a usual capability", podOf(), secured({ capabilities: { add: ["NET_BIND_SERVICE"] } })],
  ["a usual profile", podOf(), secured({ seccompProfile: { type: "RuntimeDefault" }, runAsUser: 0 })],
  ["a port and a probe", podOf(), podOf({ ports: [{ containerPort: 80 }], livenessProbe: { httpGet: { port: 80 } } })],
];

export function workloadOf(kind: string, name: string, spec: object, namespace = "shop") {
  const labels = { app: name };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name, namespace },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}
