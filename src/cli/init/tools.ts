// Recognizes the tools in a cluster that the bot can work with, and lists the verbs that each one adds.
import { at, type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import type { Survey } from "../../integrations/kubernetes/survey/survey.ts";

export interface Tool {
  readonly name: "prometheus" | "alertmanager" | "loki" | "argo-cd" | "flux" | "rollouts" | "helm";
  readonly title: string;
  /** Describes what people get, and which rights the bot needs for it. */
  readonly hint: string;
  /** The changes in the cluster that it adds to the policy. */
  readonly verbs: readonly string[];
  /** An outside system's addresses inside the cluster, the likeliest first. Other tools have none. */
  readonly urls?: readonly string[];
}

/** The policy also checks sync, suspend and unsuspend as `apply`. */
const gitOpsVerbs = ["sync", "suspend", "unsuspend", "apply"];

const outsideSystems = [
  { name: "prometheus", title: "Prometheus", hint: "metrics and plots; only reads", ports: [9090] },
  { name: "alertmanager", title: "Alertmanager", hint: "alerts and silences", ports: [9093] },
  // Port 8080 is Loki's gateway.
  { name: "loki", title: "Loki", hint: "search in logs; only reads", ports: [8080, 3100] },
] as const;

const clusterTools: readonly (Tool & { readonly isIn: (survey: Survey) => boolean })[] = [
  {
    name: "argo-cd",
    title: "Argo CD",
    hint: "sync, suspend, rollback; may change Applications",
    verbs: gitOpsVerbs,
    isIn: ({ argoResources }) => argoResources.includes("applications"),
  },
  {
    name: "flux",
    title: "Flux",
    hint: "sync, suspend; may change Kustomizations, HelmReleases and their sources",
    verbs: gitOpsVerbs,
    isIn: ({ apiGroups }) => apiGroups.some((group) => /^(kustomize|helm)\.toolkit\.fluxcd\.io$/.test(group)),
  },
  {
    name: "rollouts",
    title: "Argo Rollouts",
    hint: "promote, abort, retry, undo; may change Rollouts",
    verbs: ["promote", "abort", "retry", "undo"],
    isIn: ({ argoResources }) => argoResources.includes("rollouts"),
  },
  {
    name: "helm",
    title: "Helm",
    hint: "history and rollback of releases; may read ALL Secrets, since Helm keeps releases in them",
    verbs: ["helm rollback"],
    // Argo CD renders charts with Helm's labels, but makes no release. Only Helm writes this annotation.
    isIn: ({ services }) =>
      (services ?? []).some(
        (service) => textAt(service, "metadata", "annotations", "meta.helm.sh/release-name") !== "",
      ),
  },
];

/** Every tool, each with whether the cluster has it. */
export function detectTools(survey: Survey): readonly (Tool & { readonly isFound: boolean })[] {
  const systems = outsideSystems.map(({ ports, ...system }) => {
    const urls = toolUrls(system.name, ports, survey.services ?? []);
    return { ...system, verbs: [], urls, isFound: urls.length > 0 };
  });
  return [...systems, ...clusterTools.map(({ isIn, ...tool }) => ({ ...tool, isFound: isIn(survey) }))];
}

/** Components that share Loki's name and port, but can't answer a query. */
const backEnds = /^(write|backend|ingester|distributor|compactor|ruler|index-gateway|query-scheduler|canary|memcached)/;

/** A Service's own name and labels also fit exporters and operators. The pods that it selects tell what it is. */
function toolUrls(name: string, ports: readonly number[], services: readonly Json[]): readonly string[] {
  const found = services.flatMap((service) => {
    const selectorValue = (label: string): string => textAt(service, "spec", "selector", label);
    if ((selectorValue("app.kubernetes.io/name") || selectorValue("app")) !== name) return [];
    const component = selectorValue("app.kubernetes.io/component") || selectorValue("component");
    if (backEnds.test(component)) return [];
    const port = webPort(listAt(service, "spec", "ports"), ports, component === "gateway");
    if (port === null) return [];
    const host = `${textAt(service, "metadata", "name")}.${textAt(service, "metadata", "namespace")}.svc`;
    const rank = (at(service, "spec", "clusterIP") === "None" ? 2 : 0) + (component === "gateway" ? 0 : 1);
    return [{ url: `http://${host}${port === 80 ? "" : `:${port}`}`, rank }];
  });
  return found.toSorted((a, b) => a.rank - b.rank).map(({ url }) => url);
}

function webPort(servicePorts: readonly Json[], usualPorts: readonly number[], isGateway: boolean): number | null {
  // kube-prometheus-stack's second port, 8080, belongs to a sidecar that reloads the configuration.
  const candidates = usualPorts.filter((port) => port !== 8080 || isGateway);
  const found =
    servicePorts.find((entry) =>
      candidates.some((port) => at(entry, "port") === port || at(entry, "targetPort") === port),
    ) ?? servicePorts.find((entry) => at(entry, "port") === 80);
  return found === undefined ? null : numberAt(found, 0, "port");
}
