// What the test bed is made of: each program, the Go module of ours that pins it, and how it is built.
import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";

/** One program of the test bed. `requires` is the module whose version in our go.mod is the program's version. */
export type Component = {
  readonly name: ComponentName;
  readonly module:
    | "k8s"
    | "kwok"
    | "metrics-server"
    | "helm"
    | "victoria-logs"
    | "argo-rollouts"
    | "argo-cd"
    | "flux"
    | "helm-controller"
    | "kube-state-metrics"
    | "jaeger"
    | "spark"
    | "nats-server";
  readonly package: string;
  readonly requires: string;
  /** Linker flags for a version such as `v1.36.3`, so that the program says its version as a release would. */
  readonly stamp: (version: string) => readonly string[];
};

/** What a cluster is started of; the others are tools of some tests, which ask for them by name. */
export const clusterComponents = [
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "kubectl",
  "etcd",
  "kwok",
  "metrics-server",
] as const;

export type ClusterComponent = (typeof clusterComponents)[number];

export type ComponentName =
  | ClusterComponent
  | "argo-rollouts"
  | "argo-cd"
  | "source-controller"
  | "kustomize-controller"
  | "helm-controller"
  | "kube-state-metrics"
  | "exec-runtime"
  | "helm"
  | "jaeger"
  | "kubelet"
  | "nats-server"
  | "spark-operator"
  | "victoria-logs";

const kubernetesProgram = (
  name: "kube-apiserver" | "kube-controller-manager" | "kube-scheduler" | "kubectl" | "kubelet",
): Component => ({
  name,
  module: "k8s",
  package: `k8s.io/kubernetes/cmd/${name}`,
  requires: "k8s.io/kubernetes",
  stamp: stampKubernetes,
});

const fluxController = (name: "source-controller" | "kustomize-controller" | "helm-controller"): Component => ({
  name,
  module: name === "helm-controller" ? name : "flux",
  package: `github.com/fluxcd/${name}`,
  requires: `github.com/fluxcd/${name}`,
  stamp: () => [],
});

// In order of build: the first compiles most of what the next three share.
export const components: readonly Component[] = [
  kubernetesProgram("kube-apiserver"),
  kubernetesProgram("kube-controller-manager"),
  kubernetesProgram("kube-scheduler"),
  kubernetesProgram("kubectl"),
  kubernetesProgram("kubelet"),
  {
    name: "etcd",
    module: "k8s",
    package: "go.etcd.io/etcd/server/v3",
    requires: "go.etcd.io/etcd/server/v3",
    stamp: () => [],
  },
  {
    name: "kwok",
    module: "kwok",
    package: "sigs.k8s.io/kwok/cmd/kwok",
    requires: "sigs.k8s.io/kwok",
    stamp: (version) => ["-X", `sigs.k8s.io/kwok/pkg/consts.Version=${version}`],
  },
  {
    name: "exec-runtime",
    module: "kwok",
    package: ".",
    requires: "k8s.io/cri-streaming",
    stamp: () => [],
  },
  {
    name: "metrics-server",
    module: "metrics-server",
    package: "sigs.k8s.io/metrics-server/cmd/metrics-server",
    requires: "sigs.k8s.io/metrics-server",
    stamp: (version) => ["-X", `sigs.k8s.io/metrics-server/pkg/version.gitVersion=${version}`],
  },
  {
    name: "helm",
    module: "helm",
    package: "helm.sh/helm/v4/cmd/helm",
    requires: "helm.sh/helm/v4",
    stamp: (version) => ["-X", `helm.sh/helm/v4/internal/version.version=${version}`],
  },
  {
    name: "argo-rollouts",
    module: "argo-rollouts",
    package: "github.com/argoproj/argo-rollouts/cmd/rollouts-controller",
    requires: "github.com/argoproj/argo-rollouts",
    stamp: () => [],
  },
  {
    name: "argo-cd",
    module: "argo-cd",
    package: ".",
    requires: "github.com/argoproj/argo-cd/v3",
    stamp: () => [],
  },
  fluxController("source-controller"),
  fluxController("kustomize-controller"),
  fluxController("helm-controller"),
  {
    name: "kube-state-metrics",
    module: "kube-state-metrics",
    package: "k8s.io/kube-state-metrics/v2",
    requires: "k8s.io/kube-state-metrics/v2",
    stamp: () => [],
  },
  {
    name: "victoria-logs",
    module: "victoria-logs",
    package: "github.com/VictoriaMetrics/VictoriaLogs/app/victoria-logs",
    requires: "github.com/VictoriaMetrics/VictoriaLogs",
    stamp: () => [],
  },
  {
    name: "nats-server",
    module: "nats-server",
    package: "github.com/nats-io/nats-server/v2",
    requires: "github.com/nats-io/nats-server/v2",
    stamp: () => [],
  },
  {
    name: "jaeger",
    module: "jaeger",
    package: "github.com/jaegertracing/jaeger/cmd/jaeger",
    requires: "github.com/jaegertracing/jaeger",
    stamp: () => [],
  },
  {
    name: "spark-operator",
    module: "spark",
    package: "github.com/kubeflow/spark-operator/v2/cmd/operator",
    requires: "github.com/kubeflow/spark-operator/v2",
    stamp: () => [],
  },
];

/** The variables that kubernetes/hack/lib/version.sh sets; without them `/version` answers `v0.0.0-master+$Format:%H$`. */
function stampKubernetes(version: string): readonly string[] {
  const [major = "", minor = ""] = version.replace(/^v/, "").split(".");
  const values = { gitVersion: version, gitMajor: major, gitMinor: minor, gitTreeState: "clean", gitCommit: "" };
  return ["k8s.io/component-base/version", "k8s.io/client-go/pkg/version"].flatMap((place) =>
    Object.entries(values).flatMap(([variable, value]) => ["-X", `${place}.${variable}=${value}`]),
  );
}

/** A component with what its go.mod and go.sum say. */
export type PinnedComponent = Component & {
  readonly moduleDirectory: string;
  readonly version: string;
  /** The least Go version that the module accepts, such as `1.26.0`. */
  readonly goVersion: string;
  /** Changes whenever go.mod, go.sum, the stamp or our own main.go changes. */
  readonly pin: string;
};

/** Reads our go.mod and go.sum for a component. Throws when either is missing or doesn't name the program. */
export async function pinned(component: Component): Promise<PinnedComponent> {
  const moduleDirectory = join(import.meta.dirname, "go", component.module);
  const goMod = await readFile(join(moduleDirectory, "go.mod"), "utf8");
  const goSum = await readFile(join(moduleDirectory, "go.sum"), "utf8");
  const version = goMod
    .split("\n")
    .map((line) =>
      line
        .trim()
        .replace(/^require /, "")
        .split(" "),
    )
    .find(([path, tag]) => path === component.requires && tag?.startsWith("v"))?.[1];
  const goVersion = /^go (\S+)$/m.exec(goMod)?.[1];
  if (version === undefined || goVersion === undefined) {
    throw new Error(`${join(moduleDirectory, "go.mod")} does not say "go" and a version of ${component.requires}`);
  }
  const ownSource = component.package === "." ? [await readFile(join(moduleDirectory, "main.go"), "utf8")] : [];
  const parts = [goMod, goSum, component.stamp(version).join(" "), ...ownSource];
  const pin = createHash("sha256").update(parts.join("\0")).digest("hex").slice(0, 12);
  return { ...component, moduleDirectory, version, goVersion, pin };
}
