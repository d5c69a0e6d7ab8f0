// The configuration files of the registry, containerd, its network and the kubelet.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { registry } from "./images.ts";

export const dnsAddress = "10.96.0.10";

export const registrySettings = {
  version: "0.1",
  log: { level: "warn", accesslog: { disabled: true } },
  storage: { filesystem: { rootdirectory: "/var/lib/registry" } },
  http: { addr: registry.replace("localhost", "127.0.0.1") },
};

const unusedPlugins = [
  ...["internal.v1.opt", "tracing.processor.v1.otlp"],
  ...["aufs", "btrfs", "devmapper", "zfs"].map((name) => `snapshotter.v1.${name}`),
];

export const containerdSettings = (folder: string): string => `version = 2
disabled_plugins = ${JSON.stringify(unusedPlugins.map((name) => `io.containerd.${name}`))}
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${registry}/pause:1"
  restrict_oom_score_adj = true
  disable_apparmor = true
  disable_hugetlb_controller = true
[plugins."io.containerd.grpc.v1.cri".cni]
  bin_dir = "${folder}/bin/cni"
  conf_dir = "${folder}/settings"
`;

/** A pod gets no default route either. */
export const networkSettings = {
  cniVersion: "1.0.0",
  name: "pods",
  plugins: [
    {
      type: "bridge",
      bridge: "cni0",
      isGateway: true,
      ipam: { type: "host-local", subnet: "10.88.0.0/16", routes: [{ dst: "10.96.0.0/24" }] },
    },
  ],
};

export const kubeletSettings = (pki: string) => ({
  apiVersion: "kubelet.config.k8s.io/v1beta1",
  kind: "KubeletConfiguration",
  address: "127.0.0.1",
  tlsCertFile: join(pki, "server.crt"),
  tlsPrivateKeyFile: join(pki, "server.key"),
  // The API server has no client certificate. Only the sandbox reaches this port.
  authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
  authorization: { mode: "AlwaysAllow" },
  cgroupDriver: "cgroupfs",
  failCgroupV1: false,
  failSwapOn: false,
  oomScoreAdj: 0,
  makeIPTablesUtilChains: false,
  featureGates: { KubeletInUserNamespace: true },
  maxOpenFiles: Number(/Max open files\s+\d+\s+(\d+)/.exec(readFileSync("/proc/self/limits", "utf8"))?.[1]),
  volumePluginDir: "/var/lib/kubelet/volume-plugins",
  clusterDNS: [dnsAddress],
  clusterDomain: "cluster.local",
  registryPullQPS: 0,
  // It sees the machine's whole disk, which may be nearly full.
  imageGCHighThresholdPercent: 100,
  evictionHard: { "memory.available": "100Mi", "nodefs.available": "1Gi" },
});
