// Builds the objects for tests of `reach`, and asks the verb about a list of them.
import { fieldSelector, labelSelector } from "../../../demo/cluster/selectors.ts";
import { readDestination } from "../../../src/commands/cluster/reach/destination.ts";
import { reach } from "../../../src/commands/cluster/reach.ts";
import { isRefusal, refuse } from "../../../src/core/refusal.ts";
import { commandContext, plainTextOf } from "../make.ts";

export const kind = (name, group = "", shortNames = []) => {
  const singular = name.toLowerCase();
  const resource = `${singular.replace(/y$/, "ie")}s`;
  return { kind: name, group, version: "v1", singular, resource, shortNames, namespaced: name !== "Namespace" };
};

const kinds = [
  kind("Namespace"),
  kind("Pod"),
  kind("Service", "", ["svc"]),
  kind("Deployment", "apps", ["deploy"]),
  kind("EndpointSlice", "discovery.k8s.io"),
  kind("NetworkPolicy", "networking.k8s.io"),
];

function object(type, path, labels, rest) {
  const [namespace, name] = path.split("/");
  return { kind: type, metadata: { namespace, name, uid: `${type} ${path}`, labels }, ...rest };
}

export const namespace = (name, labels = {}) => ({ kind: "Namespace", metadata: { name, labels } });

export const pod = (path, labels, ip, spec = {}, status = {}) =>
  object("Pod", path, labels, {
    spec: { nodeName: "node-1", containers: [{ name: "app" }], ...spec },
    status: {
      phase: "Running",
      podIP: ip,
      hostIP: "192.168.0.1",
      conditions: [{ type: "Ready", status: "True" }],
      ...status,
    },
  });

export const declaring = (...ports) => ({ containers: [{ name: "app", ports }] });

export const deployment = (path, labels) =>
  object("Deployment", path, labels, {
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: "app" }] } },
    },
  });

export const ownedBy = (name, owned) => ({
  ...owned,
  metadata: {
    ...owned.metadata,
    labels: { ...owned.metadata.labels, "pod-template-hash": "abc" },
    ownerReferences: [{ kind: "ReplicaSet", name: `${name}-abc`, controller: true }],
  },
});

export const service = (path, spec) => object("Service", path, {}, { spec: { clusterIP: "10.96.0.20", ...spec } });

export const slice = (path, endpoints, ports = []) =>
  object(
    "EndpointSlice",
    path,
    { "kubernetes.io/service-name": path.split("/")[1] },
    { addressType: "IPv4", endpoints, ports },
  );

export const policy = (path, spec) => object("NetworkPolicy", path, {}, { spec });

export const selecting = (matchLabels) => ({ podSelector: { matchLabels } });
export const inNamespace = (name) => ({ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": name } } });

export const clusterDns = [
  namespace("kube-system"),
  pod(
    "kube-system/coredns-1",
    { "k8s-app": "kube-dns" },
    "10.1.0.2",
    declaring({ name: "dns", containerPort: 53, protocol: "UDP" }),
  ),
  object(
    "Service",
    "kube-system/kube-dns",
    { "k8s-app": "kube-dns" },
    {
      spec: {
        clusterIP: "10.96.0.10",
        selector: { "k8s-app": "kube-dns" },
        ports: ["UDP", "TCP"].map((protocol) => ({ port: 53, protocol })),
      },
    },
  ),
];

/** `forbids` gets `RESOURCE NAMESPACE`, and `denies` the place that the policy is asked about. */
function clusterWith(objects, { forbids = () => false, moreKinds = [], podCommands, calls = [] }) {
  const inPlace = (query) => {
    const place = `${query.kind.resource} ${query.namespace ?? query.name ?? "*"}`;
    calls.push(place);
    if (forbids(place)) return refuse("cluster-forbids", "Forbidden.", "Ask the admin.");
    return objects.filter(
      (one) => one.kind === query.kind.kind && [null, one.metadata.namespace].includes(query.namespace),
    );
  };
  return {
    info: { name: "production", podCommands },
    kinds: async () => [...kinds, ...moreKinds],
    namespaces: async () => objects.filter((one) => one.kind === "Namespace").map((one) => one.metadata.name),
    async read(query) {
      const all = inPlace(query);
      return isRefusal(all) ? all : (all.find((one) => one.metadata.name === query.name) ?? null);
    },
    async list(query) {
      const all = inPlace(query);
      if (isRefusal(all)) return all;
      const found = all
        .filter(labelSelector(query.labelSelector ?? ""))
        .filter(fieldSelector(query.fieldSelector ?? "", { storedAs: `/${query.kind.resource}` }));
      const [start, end] = [Number(query.from ?? 0), Number(query.from ?? 0) + query.limit];
      return { items: found.slice(start, end), ...(end < found.length && { next: String(end) }) };
    },
  };
}

/** `line` is `NAMESPACE/NAME TO`. Returns the verdict, or the refusal's code, and the answer as text. */
export async function ask(objects, line, options = {}) {
  const [from, typed] = line.split(" ");
  const caller = objects.find(
    (one) => ["Pod", "Deployment"].includes(one.kind) && `${one.metadata.namespace}/${one.metadata.name}` === from,
  );
  const cluster = clusterWith(objects, options);
  const ports = {
    clusters: { get: () => cluster, all: () => [cluster.info, { name: "staging" }] },
    checks: { denies: (_, [place]) => (options.denies?.(place) ? "The policy rule no denies “reach”." : null) },
  };
  const target = { ...caller.metadata, cluster: "production", kind: kinds.find((one) => one.kind === caller.kind) };
  const to = readDestination(typed);
  const report = isRefusal(to) ? to : await reach.observe(ports, { target, to }, commandContext);
  if (isRefusal(report)) return { verdict: report.code, text: plainTextOf(report) };
  return { verdict: report.verdict, text: plainTextOf(reach.answer(report)), report };
}
