// Renders an Application's chart with its values and parameters, as Argo CD does: util/helm/cmd.go.
import { type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { argoSources } from "../../../kubernetes/gitops/argo-history.ts";
import { copyChart } from "../chart.ts";
import { type Files, joinInside } from "../files.ts";
import { helmTemplate } from "../helm.ts";
import { parseObjects } from "../objects.ts";
import { addCopy } from "../program.ts";
import { checkKeys, unsupported } from "../refused.ts";
import { blockRender, findTree, textsAt, type Work } from "../work.ts";
import { expandArgoVariables, type Source, sourceTree } from "./source.ts";

const fields = `valueFiles ignoreMissingValueFiles values valuesObject parameters fileParameters releaseName namespace
  version passCredentials kubeVersion apiVersions skipCrds skipTests skipSchemaValidation`;

interface FileLocation {
  readonly files: Files;
  readonly path: string;
}

export async function renderHelm(work: Work, source: Source): Promise<readonly KubeObject[]> {
  const { files, folder } = source;
  const { app, cluster } = work.job;
  const settings = mapAt(source.spec, "helm");
  blockRender(work, checkKeys(settings, fields, "the Application's helm"));
  const setFiles = listAt(settings, "fileParameters").map((parameter) => ({
    name: textAt(parameter, "name"),
    file: locateFile(work, source, textAt(parameter, "path")),
  }));
  for (const { file } of setFiles) await file?.files.use(file.path, "other");
  const valueFiles = await resolveValueFiles(work, source);
  for (const file of valueFiles.toReversed()) await file.files.use(file.path, "values");
  const copies = files === null ? null : await copyChart(work, { files, folder });
  if (copies === null || !work.isRendering) return [];
  const flags = [...helmFlags(settings), ...parameterArgs(work, source)];
  for (const [index, { name, file }] of setFiles.entries()) {
    // With `=` or `,` in it, the name could make Helm read another file.
    if (/[=,]/.test(name) || file === null) throw unsupported(`the file parameter “${name}”`);
    addCopy(copies, `parameters/${index}`, await file.files.read(file.path));
    flags.push(`--set-file=${name}=parameters/${index}`);
  }
  const values: (string | Buffer)[] = [];
  for (const file of valueFiles) values.push(await file.files.read(file.path));
  values.push(settings.valuesObject ? JSON.stringify(settings.valuesObject) : textAt(settings, "values"));
  const apiVersions = textsAt(settings, "apiVersions");
  const documents = await helmTemplate(work, {
    name: textAt(settings, "releaseName") || textAt(app.object, "metadata", "name"),
    namespace: textAt(settings, "namespace") || textAt(app.object, "spec", "destination", "namespace"),
    kubeVersion: /\d+\.\d+(?:\.\d+)?/.exec(textAt(settings, "kubeVersion") || cluster.version)?.[0] ?? "",
    apiVersions: apiVersions.length > 0 ? apiVersions : cluster.apiVersions,
    copies,
    values,
    flags,
  });
  return parseObjects(work, documents);
}

const helmFlags = ({ skipCrds, skipTests, skipSchemaValidation }: JsonObject): readonly string[] => [
  ...(skipCrds === true ? [] : ["--include-crds"]),
  ...(skipTests === true ? ["--skip-tests"] : []),
  ...(skipSchemaValidation === true ? ["--skip-schema-validation"] : []),
];

function parameterArgs(work: Work, source: Source): readonly string[] {
  return listAt(source.spec, "helm", "parameters").map((parameter) => {
    const value = expandArgoVariables(work, source, String(mapAt(parameter).value ?? ""));
    const escaped = /^\{.*\}$/s.test(value) ? value : value.replaceAll(/(?<!\\),/g, "\\,");
    return `--set${mapAt(parameter).forceString === true ? "-string" : ""}=${textAt(parameter, "name")}=${escaped}`;
  });
}

/** A file that is listed twice keeps its first position. */
async function resolveValueFiles(work: Work, source: Source): Promise<readonly FileLocation[]> {
  const settings = mapAt(source.spec, "helm");
  const found: FileLocation[] = [];
  for (const text of textsAt(settings, "valueFiles")) {
    await work.step();
    const file = locateFile(work, source, text);
    if (file === null || found.some(({ files, path }) => files === file.files && path === file.path)) continue;
    if (/[*?[]/.test(file.path)) throw unsupported(`the pattern “${text}” in valueFiles`);
    if (settings.ignoreMissingValueFiles !== true || (await file.files.find(file.path)) !== null) found.push(file);
  }
  return found;
}

/** `$NAME/` means the root of the source with that `ref`, and `/` the root of this source. */
function locateFile(work: Work, source: Source, text: string): FileLocation | null {
  // This also covers helm-secrets, which marks the files that it decrypts with a URL scheme.
  if (/^[a-z][a-z\d+.-]*:/i.test(text)) throw unsupported(`the address ${text} as a values file`);
  const [first = "", ...rest] = text.split("/");
  const refSource = argoSources(work.job.app.object.spec).find(
    (spec) => textAt(spec, "ref") !== "" && `$${spec.ref}` === first,
  );
  const files = refSource === undefined ? source.files : findTree(work, ...sourceTree(refSource));
  if (files === null) return null;
  const path = expandArgoVariables(work, source, refSource === undefined ? text : `/${rest.join("/")}`);
  return { files, path: path.startsWith("/") ? joinInside(".", `.${path}`) : joinInside(source.folder, path) };
}
