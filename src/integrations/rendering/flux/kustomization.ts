// Renders a Flux Kustomization as kustomize-controller does: fluxcd/pkg/kustomize/kustomize_generator.go.
import { posix } from "node:path";
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { joinInside } from "../files.ts";
import { kustomizationFile, kustomize, readKustomization } from "../kustomize.ts";
import { parseObjects, withDefaultNamespace, withMetadata } from "../objects.ts";
import { checkKeys, isEmpty, unsupported } from "../refused.ts";
import { blockRender, textsAt, type Work } from "../work.ts";
import { type Artifact, findBuild, loadArtifact } from "./source.ts";
import { substituteAll } from "./substitute.ts";

const fields = `sourceRef path targetNamespace namePrefix nameSuffix images patches components ignoreMissingComponents
  buildMetadata commonMetadata postBuild decryption deletionPolicy dependsOn force healthCheckExprs healthChecks ignore
  interval kubeConfig prune retryInterval serviceAccountName suspend timeout wait`;

export async function renderKustomization(work: Work): Promise<readonly KubeObject[]> {
  const { app } = work.job;
  const spec = mapAt(app.object, "spec");
  blockRender(work, checkKeys(spec, fields, "the Kustomization"));
  const { source, path } = findBuild(app);
  if (source.kind !== "GitRepository") throw unsupported(`a Kustomization from a ${source.kind}`);
  const artifact = loadArtifact(work, source);
  const folder = joinInside(".", `./${path}`);
  if (artifact === null || (!work.isRendering && (await artifact.files.find(folder)) === null)) return [];
  const { files } = artifact;
  const existing = await readKustomization(work, files, folder);
  const base = existing ?? { resources: await scan(work, artifact, folder) };
  const components = [...textsAt(base, "components")];
  for (const component of textsAt(spec, "components"))
    if (spec.ignoreMissingComponents !== true || (await files.find(joinInside(folder, component))) !== null)
      components.push(component);
  const added = Object.entries({
    // Flux sets `buildMetadata` so that kustomize does not treat the file as empty.
    buildMetadata: spec.buildMetadata ?? (isEmpty(base.resources) ? ["originAnnotations"] : []),
    namespace: spec.targetNamespace,
    namePrefix: spec.namePrefix,
    nameSuffix: spec.nameSuffix,
    patches: [...listAt(base, "patches"), ...listAt(spec, "patches")],
    images: listAt(spec, "images").reduce(withImage, listAt(base, "images")),
    components,
  }).filter(([, value]) => !isEmpty(value));
  const kustomization = { ...base, ...(Object.fromEntries(added) as JsonObject) };
  const documents = await kustomize(work, { files, folder, kustomization, decrypts: !isEmpty(spec.decryption) });
  if (existing === null) await files.use(folder, "folder");
  if (!work.isRendering) return [];
  const objects = await parseObjects(work, await substituteAll(work, documents));
  return withMetadata(withDefaultNamespace(objects, "", app.object), mapAt(spec, "commonMetadata"));
}

/** Merges an entry into the kustomization's entry for the same image. Tag and digest are replaced together. */
function withImage(images: readonly Json[], override: Json): readonly Json[] {
  const { name, newName = "", newTag = "", digest = "" } = mapAt(override);
  const index = images.findIndex((image) => textAt(image, "name") === name);
  if (index === -1) return [...images, override];
  const version = newTag === "" && digest === "" ? {} : { newTag, digest };
  return images.with(index, { ...mapAt(images[index]), ...(newName === "" ? {} : { newName }), ...version });
}

/** Without a kustomization, Flux takes every YAML file below the folder, and each folder that has one as a whole. */
async function scan(work: Work, artifact: Artifact, root: string, subfolder = "."): Promise<readonly string[]> {
  const { files, isIgnored } = artifact;
  const found: string[] = [];
  for (const [name, kind] of await files.list(posix.join(root, subfolder))) {
    await work.step();
    const [relative, path] = [posix.join(subfolder, name), posix.join(root, subfolder, name)];
    // The artifact has no links.
    const file =
      kind === "folder" ? await kustomizationFile(files, path) : kind === "file" && /\.ya?ml$/.test(name) ? path : null;
    if (file !== null && !(await isIgnored(file))) found.push(`./${relative}`);
    else if (kind === "folder") found.push(...(await scan(work, artifact, root, relative)));
  }
  return found;
}
