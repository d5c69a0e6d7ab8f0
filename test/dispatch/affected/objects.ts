// Builds the apps and other objects whose writes affect further ones.
import { deployment } from "../../../demo/cluster/seed/workload.ts";

export const object = (apiVersion, kind, path, more = {}, metadata = {}) => {
  const [name, namespace] = path.split("/").reverse();
  return { apiVersion, kind, metadata: { name, ...(namespace && { namespace }), ...metadata }, ...more };
};

export function workload(path, { account, metadata, replicas = 0 } = {}) {
  const [namespace, name] = path.split("/");
  const made = structuredClone(deployment({ namespace, name, image: "registry.example/app:1", replicas }));
  if (account) made.spec.template.spec.serviceAccountName = account;
  return { ...made, metadata: { ...made.metadata, ...metadata } };
}

export const networkPolicy = (path, matchLabels, metadata = {}) =>
  object("networking.k8s.io/v1", "NetworkPolicy", path, { spec: { podSelector: { matchLabels } } }, metadata);

export const cascading = { finalizers: ["resources-finalizer.argocd.argoproj.io/background"] };

export const listEntry = ({ apiVersion, kind, metadata: { namespace = "", name } }) => ({
  group: apiVersion.split("/").at(-2) ?? "",
  kind,
  namespace,
  name,
});

export function argoApp(name, namespace, deployed, metadata = {}, server = "https://kubernetes.default.svc") {
  const spec = { project: "default", source: { path: name }, destination: { server, namespace } };
  const status = deployed.length > 0 && { status: { resources: deployed.map(listEntry) } };
  return object("argoproj.io/v1alpha1", "Application", `argocd/${name}`, { spec, ...status }, metadata);
}
