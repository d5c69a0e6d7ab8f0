// Finds the namespaces of a cluster's tools. Whoever writes there can read their logins, or decide who may use them.
import { at, type Json, listAt, textAt } from "../core/json/json.ts";

/** The verbs that need a tool, and where its own instructions install it. */
const usualNamespaces: Readonly<Record<string, readonly string[]>> = {
  sync: ["argocd", "flux-system"],
  promote: ["argo-rollouts"],
};

const systems = ["prometheus", "alertmanager", "loki"];

/** What the selectors of their Services call the pods, in the tools' own manifests and charts. */
const podNames = new RegExp(
  `^(${systems.join("|")}|argocd-.+|argo-rollouts|(source|kustomize|helm|notification)-controller)$`,
);

/** `config` is the configuration as it is written. It tells of a tool by a rule that names its verb, or by its address. */
export function configuredToolNamespaces(config: Json, cluster: string): readonly string[] {
  const isFor = (clusters: Json | undefined): boolean => clusters === undefined || [clusters].flat().includes(cluster);

  const verbs = listAt(config, "policy", "rules")
    .filter((rule) => isFor(at(rule, "when", "clusters")))
    .flatMap((rule) => [at(rule, "when", "verbs")].flat());
  const ofVerbs = Object.entries(usualNamespaces).flatMap(([verb, names]) => (verbs.includes(verb) ? names : []));

  const ofAddresses = systems
    .flatMap((system) => listAt(config, system))
    .filter((server) => isFor(at(server, "clusters")))
    .flatMap((server) => /^https?:\/\/[\w.-]+\.([a-z0-9-]+)\.svc(?:[.:/]|$)/.exec(textAt(server, "url"))?.[1] ?? []);
  return [...new Set([...ofVerbs, ...ofAddresses])];
}

/** A tool counts even if the bot does not work with it. */
export function foundToolNamespaces(services: readonly Json[]): readonly string[] {
  const isOfTool = (service: Json): boolean =>
    ["app.kubernetes.io/name", "app"].some((label) => podNames.test(textAt(service, "spec", "selector", label)));
  return [...new Set(services.filter(isOfTool).map((service) => textAt(service, "metadata", "namespace")))];
}
