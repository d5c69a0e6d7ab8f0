// One source of an Application, and the variables that Argo CD fills into its settings.
import { type JsonObject, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Files } from "../files.ts";
import type { Release } from "../helm.ts";
import { textsAt, type Work } from "../work.ts";

export interface Source {
  /** The source's spec, with the overrides of `.argocd-source.yaml` applied. */
  readonly spec: JsonObject;
  /** null for a chart or another repository, but only while the inputs are being listed. */
  readonly files: Files | null;
  readonly folder: string;
  /** What `$ARGOCD_APP_REVISION` gives in this render. */
  readonly revision?: string;
}

export const sourceTree = (spec: JsonObject): readonly [url: string, revision: string] => [
  textAt(spec, "repoURL"),
  textAt(spec, "targetRevision"),
];

/** An Application outside of Argo CD's own namespace has its namespace in its name. */
export function instanceName(app: KubeObject): string {
  const [name, namespace] = [textAt(app, "metadata", "name"), textAt(app, "metadata", "namespace")];
  return [namespace, ""].includes(textAt(app, "status", "controllerNamespace")) ? name : `${namespace}_${name}`;
}

/** Expands variables like `newEnv` in reposerver/repository/repository.go and Go's `os.Expand`. Unknown ones are empty. */
export function expandArgoVariables(work: Work, { spec, revision = "" }: Source, text: string): string {
  const app = work.job.app.object;
  const variables = new Map([
    ["$", "$"],
    ["ARGOCD_APP_NAME", instanceName(app)],
    ["ARGOCD_APP_NAMESPACE", textAt(app, "spec", "destination", "namespace")],
    ["ARGOCD_APP_PROJECT_NAME", textAt(app, "spec", "project")],
    ["ARGOCD_APP_REVISION", revision],
    ["ARGOCD_APP_REVISION_SHORT", revision.slice(0, 7)],
    ["ARGOCD_APP_REVISION_SHORT_8", revision.slice(0, 8)],
    ["ARGOCD_APP_SOURCE_REPO_URL", textAt(spec, "repoURL")],
    ["ARGOCD_APP_SOURCE_PATH", textAt(spec, "path")],
    ["ARGOCD_APP_SOURCE_TARGET_REVISION", textAt(spec, "targetRevision")],
  ]);
  return text.replaceAll(
    /\$(?:\{([^}$]*)\}|([*#$@!?\d-]|\w+))/g,
    (_, braced?: string, bare?: string) => variables.get(braced ?? bare ?? "") ?? "",
  );
}

/** What a chart is told about the cluster. `settings` are the source's `helm` or `kustomize`. */
export function capabilities(
  { job: { cluster } }: Work,
  settings: JsonObject,
): Pick<Release, "kubeVersion" | "apiVersions"> {
  const apiVersions = textsAt(settings, "apiVersions");
  return {
    kubeVersion: /\d+\.\d+(?:\.\d+)?/.exec(textAt(settings, "kubeVersion") || cluster.version)?.[0] ?? "",
    apiVersions: apiVersions.length > 0 ? apiVersions : cluster.apiVersions,
  };
}
