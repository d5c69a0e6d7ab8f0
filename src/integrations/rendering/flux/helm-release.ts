// Renders a HelmRelease as helm-controller would upgrade it, with the chart that source-controller would build.
import { hash } from "node:crypto";
import { type JsonObject, mapAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { type ChartFolder, copyChart, exactVersion } from "../chart.ts";
import { unpack } from "../downloads.ts";
import { joinInside } from "../files.ts";
import { helmTemplate } from "../helm.ts";
import { withDefaultNamespace } from "../objects.ts";
import type { Copies } from "../program.ts";
import { checkKeys, unsupported } from "../refused.ts";
import { blockRender, type Work } from "../work.ts";
import { listValuesFiles, mergedFiles, releaseValues } from "./helm-values.ts";
import { postRender } from "./post-render.ts";
import { findBuild, loadArtifact } from "./source.ts";

const fields = `chart chartRef releaseName targetNamespace values valuesFrom commonMetadata postRenderers postRenderStrategy
  interval kubeConfig suspend storageNamespace dependsOn timeout maxHistory serviceAccountName persistentClient
  driftDetection install upgrade test rollback uninstall waitStrategy healthCheckExprs`;
const chartFields = "chart version sourceRef reconcileStrategy valuesFiles ignoreMissingValuesFiles interval verify";

export async function renderHelmRelease(work: Work): Promise<readonly KubeObject[]> {
  const { app, cluster } = work.job;
  const spec = mapAt(app.object, "spec");
  const upgrade = mapAt(spec, "upgrade");
  blockRender(work, checkKeys(spec, fields, "the HelmRelease"));
  blockRender(work, checkKeys(mapAt(spec, "chart", "spec"), chartFields, "the HelmRelease's chart"));
  if (upgrade.preserveValues === true) blockRender(work, unsupported("preserveValues in the HelmRelease"));
  const chart = await loadChart(work, findBuild(app).source);
  if (chart === null) return [];
  const valuesFiles = await listValuesFiles(work, chart.files);
  const copies = await copyChart(work, chart);
  if (!work.isRendering) return [];
  // These replace the chart's own values.yaml.
  if (valuesFiles.length > 0) copies.set("chart/values.yaml", await mergedFiles(work, chart.files, valuesFiles));
  await keepVersionSuffix(work, copies);
  const { values, flags } = releaseValues(app);
  const namespace = textAt(spec, "targetNamespace") || textAt(app.object, "metadata", "namespace");
  const documents = await helmTemplate(work, {
    name: releaseName(app.object),
    namespace,
    copies,
    values,
    kubeVersion: cluster.version,
    apiVersions: cluster.apiVersions,
    flags: [
      ...["--is-upgrade", ...flags],
      ...(textAt(upgrade, "crds").startsWith("Create") ? ["--include-crds"] : []),
      ...(upgrade.disableSchemaValidation === true ? ["--skip-schema-validation"] : []),
    ],
  });
  return withDefaultNamespace(await postRender(work, documents), namespace, app.object);
}

const runningVersion = (release: KubeObject): string => textAt(release, "status", "history", 0, "chartVersion");

/** Returns null for a chart from outside the repository, but only while the inputs are being listed. */
async function loadChart(work: Work, source: JsonObject): Promise<ChartFolder | null> {
  const release = work.job.app.object;
  const { chart, version } = mapAt(release, "spec", "chart", "spec");
  if (source.kind === "GitRepository") {
    const artifact = loadArtifact(work, source);
    return artifact === null ? null : { ...artifact, folder: joinInside(".", `./${chart}`) };
  }
  const { url: address, ref } = mapAt(source, "spec");
  const isArtifact = source.kind === "OCIRepository";
  if (source.kind !== "HelmRepository" && !isArtifact) throw unsupported(`a chart from this ${source.kind}`);
  if (!work.isRendering) return null;
  const [, url = "", name = ""] = /^(.*)\/([^/]*)$/.exec(isArtifact ? String(address) : `${address}/${chart}`) ?? [];
  const requested = isArtifact
    ? textAt(ref, "digest") || textAt(ref, "semver") || textAt(ref, "tag")
    : String(version ?? "*");
  const exact = exactVersion(name, requested, runningVersion(release).replace(/\+.*/, ""));
  return {
    files: await unpack(
      await work.downloads.chart({ url, name, version: exact }, work.job.cluster.name),
      `chart ${name}`,
    ),
    folder: ".",
  };
}

/** Flux may append a commit or a digest to the chart's version, which labels show. The next one is not known yet. */
async function keepVersionSuffix(work: Work, copies: Copies): Promise<void> {
  const running = runningVersion(work.job.app.object);
  if (!running.includes("+")) return;
  const metadata = await work.yaml.map(String(copies.get("chart/Chart.yaml") ?? ""), "Chart.yaml");
  if (running.startsWith(`${metadata.version}+`))
    copies.set("chart/Chart.yaml", JSON.stringify({ ...metadata, version: running }));
}

/** Shortens the name like `ShortenName` in helm-controller's internal/release. */
function releaseName(release: KubeObject): string {
  const parts = [textAt(release, "spec", "targetNamespace"), textAt(release, "metadata", "name")];
  const name = textAt(release, "spec", "releaseName") || parts.filter((part) => part !== "").join("-");
  return name.length <= 53 ? name : `${name.slice(0, 40)}-${hash("sha256", name).slice(0, 12)}`;
}
