// Renders an Application as Argo CD's repo server does: reposerver/repository/repository.go of version 3.5.
import { posix } from "node:path";
import { isJsonObject, type Json, type JsonObject, mapAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { argoSources } from "../../../kubernetes/gitops/argo-history.ts";
import { exactVersion } from "../chart.ts";
import { unpack } from "../downloads.ts";
import { type Files, joinInside } from "../files.ts";
import { kustomizationFile } from "../kustomize.ts";
import { keepLastDuplicate, withDefaultNamespace } from "../objects.ts";
import { cannotRender, checkKeys, isEmpty, type Refused, unsupported } from "../refused.ts";
import { blockRender, findTree, textsAt, type Work } from "../work.ts";
import { renderDirectory } from "./directory.ts";
import { renderHelm } from "./helm.ts";
import { renderKustomize } from "./kustomize.ts";
import { renderForAnyRevision } from "./revision.ts";
import { instanceName, type Source, sourceTree } from "./source.ts";

const specFields = "source sources destination project syncPolicy ignoreDifferences info revisionHistoryLimit";
const sourceFields = "repoURL path targetRevision helm kustomize directory chart ref name";
const renderers = { helm: renderHelm, kustomize: renderKustomize, directory: renderDirectory } as const;
type Tool = keyof typeof renderers;

/** Many plugins exist only to pass this flag, which Argo CD can do by itself. */
const refusePlugin = (): Refused =>
  cannotRender(
    "it does not support config management plugins",
    "Make this change in Git by hand. If the plugin only runs `kustomize build --enable-helm`, put that flag into Argo CD's `kustomize.buildOptions` and remove the plugin: the bot renders helmCharts.",
  );

export async function renderApplication(work: Work): Promise<readonly KubeObject[]> {
  const app = work.job.app.object;
  if (!isEmpty(mapAt(app, "spec").sourceHydrator)) throw unsupported("sourceHydrator");
  blockRender(work, checkKeys(mapAt(app, "spec"), specFields, "the Application"));
  const tools = [textAt(app, "status", "sourceType"), ...textsAt(app, "status", "sourceTypes")];
  // Argo CD also discovers plugins by itself, and then only the app's status shows that.
  if (tools.includes("Plugin")) throw refusePlugin();
  const rendered: (readonly KubeObject[])[] = [];
  // A later source overrides an earlier one, so its inputs come first.
  for (const [index, spec] of [...argoSources(app.spec).entries()].toReversed()) {
    const isOnlyRef = textAt(spec, "ref") !== "" && textAt(spec, "path") === "" && textAt(spec, "chart") === "";
    if (isOnlyRef) continue;
    const source = await openSource(work, spec, index);
    if (isJsonObject(source.spec.plugin)) throw refusePlugin();
    blockRender(work, checkKeys(source.spec, sourceFields, "the Application's source"));
    rendered.unshift(await renderForAnyRevision(work, source, renderers[await detectTool(source)]));
  }
  return keepLastDuplicate(withDefaultNamespace(rendered.flat(), textAt(app, "spec", "destination", "namespace"), app));
}

/** Such an address includes the chart's name. Argo CD ignores `chart` beside it, and `path` is within the chart. */
const isOci = (spec: JsonObject): boolean => textAt(spec, "repoURL").startsWith("oci://");

async function openSource(work: Work, originalSpec: JsonObject, index: number): Promise<Source> {
  const isChart = isOci(originalSpec) || textAt(originalSpec, "chart") !== "";
  const folder = isChart && !isOci(originalSpec) ? "." : joinInside(".", textAt(originalSpec, "path"));
  const tree = isChart ? await loadChart(work, originalSpec, index) : findTree(work, ...sourceTree(originalSpec));
  const files = work.isRendering || (await tree?.find(folder))?.kind === "folder" ? tree : null;
  const names = [".argocd-source.yaml", `.argocd-source-${instanceName(work.job.app.object)}.yaml`];
  const paths = names.map((name) => posix.join(folder, name));
  for (const path of paths.toReversed()) await files?.use(path, "other");
  let spec = originalSpec;
  for (const path of paths) {
    if (files === null || (await files.find(path))?.kind !== "file") continue;
    const {
      repoURL,
      path: _path,
      targetRevision,
      chart,
      ...overrides
    } = await work.yaml.map(await files.text(path), path);
    spec = mapAt(mergePatch(spec, overrides));
  }
  return { spec, files, folder };
}

async function loadChart(work: Work, spec: JsonObject, index: number): Promise<Files | null> {
  if (!work.isRendering) return null;
  const [address, revision] = sourceTree(spec);
  const whole = isOci(spec) ? address.replace(/\/+$/, "") : `${address}/${textAt(spec, "chart")}`;
  const [, url = "", name = ""] = /^(.*)\/([^/]*)$/.exec(whole) ?? [];
  const sync = mapAt(work.job.app.object, "status", "sync");
  const isCurrent = textAt(argoSources(sync.comparedTo)[index], "targetRevision") === revision;
  const version = exactVersion(
    name,
    revision,
    isCurrent ? textAt(sync, "revisions", index) || textAt(sync, "revision") : "",
  );
  return unpack(await work.downloads.chart({ url, name, version }, work.job.cluster.name), `chart ${name}`);
}

/** Applies a JSON merge patch (RFC 7386). */
function mergePatch(target: Json | undefined, patch: Json): Json {
  if (!isJsonObject(patch)) return patch;
  const merged = new Map(Object.entries(mapAt(target)));
  for (const [key, value] of Object.entries(patch))
    if (value === null) merged.delete(key);
    else merged.set(key, mergePatch(merged.get(key), value));
  return Object.fromEntries(merged);
}

/** A kustomization beside a Chart.yaml wins: util/app/discovery. */
async function detectTool({ spec, files, folder }: Source): Promise<Tool> {
  const [configuredTool, second] = (["helm", "kustomize", "directory"] as const).filter((tool) => !isEmpty(spec[tool]));
  if (second !== undefined) throw cannotRender(`its source has settings for both ${configuredTool} and ${second}`);
  if (configuredTool !== undefined || files === null) return configuredTool ?? "helm";
  if ((await kustomizationFile(files, folder)) !== null) return "kustomize";
  return (await files.list(folder)).has("Chart.yaml") ? "helm" : "directory";
}
