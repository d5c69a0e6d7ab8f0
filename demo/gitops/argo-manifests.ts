// Gives the objects that the fake Argo CD deploys for an application, with Argo CD's tracking label or annotation.

import { type JsonObject, listAt, mapAt, textAt } from "../../src/core/json/json.ts";
import { argoSources } from "../../src/kubernetes/gitops/argo-history.ts";
import { type Commit, marked } from "./context.ts";
import { type HostedRepository, objectsIn } from "./hosted.ts";

/** By path, oldest commit first. The fake runs no Helm: a chart's objects are listed under the path of its values file. */
type ArgoRepository = Readonly<
  Record<string, readonly (Commit | { readonly revision: string; readonly objects: readonly JsonObject[] })[]>
>;

/** One installation of Argo CD. */
export interface Installation {
  readonly namespace: string;
  /** Further namespaces with its applications. */
  readonly appNamespaces?: readonly string[];
  /** `application.instanceLabelKey`, if it tracks by label. */
  readonly trackingLabel?: string;
  readonly repository: ArgoRepository;
  /** Applications with its address follow it instead. */
  readonly hosted?: HostedRepository;
}

export const hostedOf = ({ hosted }: Installation, app: JsonObject): HostedRepository | undefined =>
  hosted?.url === textAt(app, "spec", "source", "repoURL") ? hosted : undefined;

/** The path that decides the objects, and which source's revision it is read at. */
function contentOf(app: JsonObject): { readonly path: string; readonly index: number } {
  const sources = argoSources(app.spec);
  const [, ref, path] = /^\$(\w+)\/(.+)$/.exec(textAt(listAt(sources[0], "helm", "valueFiles")[0])) ?? [];
  if (path === undefined) return { path: textAt(sources[0], "path"), index: 0 };
  return { path, index: sources.findIndex((one) => one.ref === ref) };
}

/** One for each source. Empty if the repository lacks the path. */
export function headOf(argo: Installation, app: JsonObject): readonly string[] {
  const head =
    hostedOf(argo, app)?.resolve(textAt(app, "spec", "source", "targetRevision")) ??
    argo.repository[contentOf(app).path]?.at(-1)?.revision;
  return head === undefined ? [] : argoSources(app.spec).map(() => head);
}

/** null: there is no such commit. */
export function manifestsOf(argo: Installation, app: JsonObject, revisions: readonly string[]): JsonObject[] | null {
  const hosted = hostedOf(argo, app);
  if (hosted !== undefined) {
    const commit = revisions[0] === undefined ? null : hosted.resolve(revisions[0]);
    return commit === null ? null : objectsIn(hosted.filesAt(commit), app).map((one) => tracked(argo, app, one));
  }
  const { path, index } = contentOf(app);
  const commit = argo.repository[path]?.find(({ revision }) => revision === revisions[index]);
  if (commit === undefined) return null;
  return ("objects" in commit ? commit.objects : [commit.deployment]).map((one) => tracked(argo, app, one));
}

export function resourceOf(object: JsonObject) {
  const group = textAt(object, "apiVersion").split("/").at(-2) ?? "";
  const [namespace, name] = [textAt(object, "metadata", "namespace"), textAt(object, "metadata", "name")];
  return { group, kind: textAt(object, "kind"), namespace, name };
}

export const isHook = (object: JsonObject): boolean =>
  textAt(object, "metadata", "annotations", "argocd.argoproj.io/hook") !== "";

/** util/argo/resource_tracking.go */
function tracked({ namespace: home, trackingLabel }: Installation, app: JsonObject, object: JsonObject): JsonObject {
  const own = mapAt(app, "metadata");
  const instance = own.namespace === home ? textAt(own, "name") : `${own.namespace}_${own.name}`;
  if (trackingLabel !== undefined) return marked(object, "labels", { [trackingLabel]: instance });
  const { group, kind, namespace, name } = resourceOf(object);
  const id = `${instance}:${group}/${kind}:${namespace}/${name}`;
  return marked(object, "annotations", { "argocd.argoproj.io/tracking-id": id });
}
