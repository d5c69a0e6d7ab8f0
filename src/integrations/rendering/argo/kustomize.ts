// Adds an Application's overrides to its kustomization, as Argo CD does with `kustomize edit`: util/kustomize/kustomize.go.
import { type Json, type JsonObject, listAt, mapAt, mapValues, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { joinInside } from "../files.ts";
import { kustomize, readKustomization } from "../kustomize.ts";
import { parseObjects } from "../objects.ts";
import { cannotRender, checkKeys, isEmpty } from "../refused.ts";
import { blockRender, textsAt, type Work } from "../work.ts";
import { capabilities, expandArgoVariables, type Source } from "./source.ts";

const fields = `namePrefix nameSuffix namespace images replicas patches components ignoreMissingComponents commonLabels
  forceCommonLabels labelWithoutSelector labelIncludeTemplates commonAnnotations forceCommonAnnotations
  commonAnnotationsEnvsubst kubeVersion apiVersions`;

export async function renderKustomize(work: Work, source: Source): Promise<readonly KubeObject[]> {
  const { files, folder } = source;
  if (files === null) return [];
  const settings = mapAt(source.spec, "kustomize");
  const { version, ...others } = settings;
  // It names one of Argo CD's programs. Older major versions order and patch objects differently.
  blockRender(
    work,
    checkKeys(/^v?5\b/.test(String(version)) ? others : settings, fields, "the Application's kustomize"),
  );
  const base = await readKustomization(work, files, folder);
  if (base === null) throw cannotRender(`${folder} has no kustomization.yaml`);
  const components = new Set(textsAt(base, "components"));
  for (const component of textsAt(settings, "components"))
    if (settings.ignoreMissingComponents !== true || (await files.find(joinInside(folder, component))) !== null)
      components.add(component);
  const fill = (text: Json): string => expandArgoVariables(work, source, String(text));
  const added = Object.entries({
    namePrefix: settings.namePrefix,
    nameSuffix: settings.nameSuffix,
    namespace: settings.namespace,
    components: [...components],
    patches: [...listAt(base, "patches"), ...listAt(settings, "patches")],
  }).filter(([, value]) => !isEmpty(value));
  const kustomization = {
    ...base,
    ...(Object.fromEntries(added) as JsonObject),
    ...overrideImages(base, listAt(settings, "images").map(fill)),
    ...overrideReplicas(base, listAt(settings, "replicas")),
    ...overrideMetadata(base, settings, fill),
  };
  return parseObjects(
    work,
    await kustomize(work, { files, folder, kustomization, helm: capabilities(work, settings) }),
  );
}

/** A later entry replaces an earlier one of the same name. The result is sorted, as by `kustomize edit`. */
function uniqueByName(entries: readonly Json[]): readonly Json[] {
  const last = new Map(entries.map((entry) => [textAt(entry, "name"), entry]));
  return [...last].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry);
}

/** An override has the form `NAME=NEW_NAME:TAG@DIGEST`. A `*` keeps the kustomization's value. */
function overrideImages(base: JsonObject, overrides: readonly string[]): JsonObject {
  if (overrides.length === 0) return {};
  const before = [...listAt(base, "images"), ...listAt(base, "imageTags")];
  const added = overrides.map((text) => {
    const [, key, image = "", newTag = "", digest = ""] =
      /^(?:([^=]+)=)?((?:[^/=]+\/)?[^:@=]*)(?::([^@=]*))?(?:@([^=]*))?$/.exec(text) ?? [];
    if (image === "" || image === text) throw cannotRender(`the Application has the invalid image “${text}”`);
    const name = key ?? image;
    const old = before.find((item) => textAt(item, "name") === name);
    const entry = { name, newName: key === undefined ? "" : image, newTag, digest };
    return mapValues(entry, (value, field) => (value === "*" ? textAt(old, field) : value));
  });
  return { images: uniqueByName([...before.toReversed(), ...added]), imageTags: [] };
}

function overrideReplicas(base: JsonObject, overrides: readonly Json[]): JsonObject {
  if (overrides.length === 0) return {};
  const added = overrides.map((override) => ({ name: textAt(override, "name"), count: Number(mapAt(override).count) }));
  if (!added.every(({ count }) => Number.isInteger(count)))
    throw cannotRender("a count of replicas in the Application is no number");
  return { replicas: uniqueByName([...listAt(base, "replicas").toReversed(), ...added]) };
}

function overrideMetadata(base: JsonObject, settings: JsonObject, fill: (text: Json) => string): JsonObject {
  const pairs = mapValues(mapAt(settings, "commonLabels"), fill);
  const rawAnnotations = mapAt(settings, "commonAnnotations");
  const annotations = settings.commonAnnotationsEnvsubst === true ? mapValues(rawAnnotations, fill) : rawAnnotations;
  const mergeCommon = (key: string, added: JsonObject): JsonObject =>
    Object.keys(added).length === 0 ? {} : { [key]: { ...mapAt(base, key), ...added } };
  const entry = { pairs, includeTemplates: settings.labelIncludeTemplates === true };
  const labels =
    settings.labelWithoutSelector === true
      ? { labels: [...listAt(base, "labels"), entry] }
      : mergeCommon("commonLabels", pairs);
  return { ...labels, ...mergeCommon("commonAnnotations", annotations) };
}
