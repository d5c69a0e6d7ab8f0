// Renders an Application's chart with its values and parameters, as Argo CD does: util/helm/cmd.go.
import { type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { argoSources } from "../../../kubernetes/gitops/argo-history.ts";
import { copyChart } from "../chart.ts";
import { createFiles, type Files, joinInside, memoryStorage } from "../files.ts";
import { helmTemplate } from "../helm.ts";
import { parseObjects } from "../objects.ts";
import { addCopy } from "../program.ts";
import { cannotRender, checkKeys, unsupported } from "../refused.ts";
import { blockRender, findTree, textsAt, type Work } from "../work.ts";
import { capabilities, expandArgoVariables, type Source, sourceTree } from "./source.ts";
import { expandPattern, isPattern } from "./value-patterns.ts";

const fields = `valueFiles ignoreMissingValueFiles values valuesObject parameters fileParameters releaseName namespace
  version passCredentials kubeVersion apiVersions skipCrds skipTests skipSchemaValidation`;

interface FileLocation {
  readonly files: Files;
  readonly path: string;
}

export async function renderHelm(work: Work, source: Source): Promise<readonly KubeObject[]> {
  const { files, folder } = source;
  const { app } = work.job;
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
  const documents = await helmTemplate(work, {
    name: textAt(settings, "releaseName") || textAt(app.object, "metadata", "name"),
    namespace: textAt(settings, "namespace") || textAt(app.object, "spec", "destination", "namespace"),
    ...capabilities(work, settings),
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

/** A file that is listed twice keeps its first position. A pattern leaves out the files that are listed by name. */
async function resolveValueFiles(work: Work, source: Source): Promise<readonly FileLocation[]> {
  const settings = mapAt(source.spec, "helm");
  const mayBeMissing = settings.ignoreMissingValueFiles === true;
  const listed: FileLocation[] = [];
  for (const text of textsAt(settings, "valueFiles")) {
    const file = /^https?:/.test(text) ? await downloadFile(work, source, text) : locateFile(work, source, text);
    if (file !== null) listed.push(file);
  }
  const isAmong = (all: readonly FileLocation[], file: FileLocation) =>
    all.some(({ files, path }) => files === file.files && path === file.path);
  const found: FileLocation[] = [];
  for (const file of listed) {
    await work.step();
    const { files, path } = file;
    if (isPattern(path)) {
      const matches = (await expandPattern(work, files, path)).map((match) => ({ files, path: match }));
      if (matches.length === 0 && !mayBeMissing) blockRender(work, cannotRender(`no values file matches ${path}`));
      found.push(...matches.filter((match) => !isAmong(listed, match) && !isAmong(found, match)));
    } else if (!isAmong(found, file) && (!mayBeMissing || (await files.find(path)) !== null)) found.push(file);
  }
  return found;
}

/** Returns null while the inputs are being listed. */
async function downloadFile(work: Work, source: Source, address: string): Promise<FileLocation | null> {
  await work.step();
  if (!work.isRendering) return null;
  const data = await work.downloads.file(expandArgoVariables(work, source, address), work.job.trees[0].allowedRemotes);
  return { files: createFiles(memoryStorage(new Map([["values.yaml", data]]))), path: "values.yaml" };
}

/** `$NAME/` means the root of the source with that `ref`, and `/` the root of this source. */
function locateFile(work: Work, source: Source, text: string): FileLocation | null {
  // helm-secrets marks the files that it decrypts with a URL scheme.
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
