// Follows a kustomization to every file that it reads, and builds a copy of only those.
// The copy holds each kustomization exactly as it was checked here, so kustomize can't find another path or address in it.
import { posix } from "node:path";
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { RenderInput } from "../../core/ports/rendering.ts";
import { withPlaceholders } from "./dummies.ts";
import { type Files, joinInside } from "./files.ts";
import { copyHelmCharts, helmFlags } from "./kustomize-charts.ts";
import {
  addText,
  asYaml,
  copyFile,
  copyGenerator,
  fileNames,
  isInline,
  type Place,
  type Walk,
} from "./kustomize-copy.ts";
import { checkFields, isAddress, knownFields } from "./kustomize-fields.ts";
import { copyPlugin } from "./kustomize-plugins.ts";
import { splitDocuments } from "./objects.ts";
import { addCopy } from "./program.ts";
import { cannotRender, unsupported } from "./refused.ts";
import { blockRender, type Work } from "./work.ts";

export async function kustomizationFile(files: Files, folder: string): Promise<string | null> {
  const entries = await files.list(folder);
  const [name, second] = fileNames.filter((fileName) => entries.has(fileName));
  if (second !== undefined) throw cannotRender(`${folder} has both ${name} and ${second}`);
  return name === undefined ? null : posix.join(folder, name);
}

/** Returns null if the folder has no kustomization. */
export async function readKustomization(work: Work, files: Files, folder: string): Promise<JsonObject | null> {
  const file = await kustomizationFile(files, folder);
  if (file === null) return null;
  await files.use(file, "kustomization");
  return work.yaml.map(await files.text(file), file);
}

export interface Build {
  readonly files: Files;
  readonly folder: string;
  /** The folder's own kustomization, with the app's additions. */
  readonly kustomization: JsonObject;
  readonly decrypts?: boolean;
  readonly helm?: Walk["helm"];
  /** It builds the transformers or generators of another kustomization. */
  readonly isOfPlugins?: boolean;
}

/** Returns the YAML text of each rendered object. */
export async function kustomize(work: Work, build: Build): Promise<readonly string[]> {
  const { files, folder, kustomization, decrypts = false, helm = null, isOfPlugins = false } = build;
  const root = posix.join("tree", folder);
  const buildPlugins: Walk["buildPlugins"] = async (place) => {
    const nested = isOfPlugins ? null : await readKustomization(work, place.files, place.folder);
    if (nested === null) throw unsupported(`the folder ${place.folder} as a transformer or generator`);
    // They run in the order in which they are listed.
    return kustomize(work, {
      ...place,
      kustomization: { ...nested, sortOptions: { order: "fifo" } },
      decrypts,
      isOfPlugins: true,
    });
  };
  const state = { copies: new Map(), seen: new Set([root]), remotes: new Map(), charts: [], namespaces: [] };
  const walk: Walk = { ...state, work, decrypts, helm, buildPlugins, dummies: new Map() };
  await visit(walk, { files, folder, root: "tree" }, kustomization);
  if (!work.isRendering) return [];
  // A build drops such an object, but as a transformer it would run.
  if (isOfPlugins && [...walk.copies.values()].some((data) => data.includes("config.kubernetes.io/local-config")))
    throw unsupported(`the annotation local-config on a transformer in the folder ${folder}`);
  // Flux, and many installations of Argo CD, let a kustomization read files above its folder. Each path was checked.
  const args = ["build", "--load-restrictor=LoadRestrictionsNone", ...helmFlags(walk), root];
  return withPlaceholders(work, walk.dummies, splitDocuments(await work.run("kustomize", args, walk.copies)));
}

async function visit(walk: Walk, place: Place, kustomization: JsonObject): Promise<void> {
  const where = `the kustomization of ${place.folder}`;
  if ((await place.files.find(place.folder))?.path !== place.folder) throw unsupported(`a link to ${where}`);
  blockRender(walk.work, checkFields(kustomization, where));
  const checked: Record<string, Json> = knownFields(kustomization);
  walk.namespaces.push(kustomization.namespace ?? "");
  const mapItems = async (key: string, change: (item: Json) => Promise<Json>): Promise<void> => {
    const changed: Json[] = [];
    // The later of two patches wins, so it is recorded as an input first.
    for (const item of listAt(kustomization, key).toReversed()) changed.push(item === null ? null : await change(item));
    if (Array.isArray(kustomization[key])) checked[key] = changed.toReversed();
  };
  const file = (reference: Json | undefined, role: RenderInput["role"]) =>
    copyFile(walk, place, String(reference), role);
  const withPath = (role: RenderInput["role"]) => async (item: Json) =>
    textAt(item, "path") === "" ? item : { ...mapAt(item), path: await file(textAt(item, "path"), role) };
  for (const key of ["transformers", "generators", "validators"])
    await mapItems(key, (item) => copyPlugin(walk, place, item, key));
  await mapItems("patchesJson6902", withPath("patch"));
  await mapItems("patches", withPath("patch"));
  await mapItems("patchesStrategicMerge", async (item) =>
    isInline(item) ? addText(walk, place, String(item)) : file(item, "patch"),
  );
  await mapItems("replacements", withPath("other"));
  for (const key of ["configMapGenerator", "secretGenerator"])
    await mapItems(key, (item) => copyGenerator(walk, place, item));
  for (const key of ["configurations", "crds"]) await mapItems(key, (item) => file(item, "other"));
  if (kustomization.openapi !== undefined) checked.openapi = await withPath("other")(kustomization.openapi);
  Object.assign(checked, await copyHelmCharts(walk, place, kustomization));
  for (const key of ["components", "resources", "bases"])
    await mapItems(key, (item) => copyResource(walk, place, String(item)));
  if (walk.work.isRendering)
    addCopy(walk.copies, posix.join(place.root, place.folder, "kustomization.yaml"), asYaml(checked));
}

async function copyResource(walk: Walk, place: Place, reference: string): Promise<string> {
  if (isAddress(reference)) return walk.work.isRendering ? copyRemote(walk, place, reference) : reference;
  const folder = joinInside(place.folder, reference);
  if ((await place.files.find(folder))?.kind !== "folder") return copyFile(walk, place, reference, "manifest");
  return copyBase(walk, place, { ...place, folder });
}

async function copyBase(walk: Walk, from: Place, to: Place): Promise<string> {
  const copy = posix.join(to.root, to.folder);
  await walk.work.step();
  if (!walk.seen.has(copy)) {
    walk.seen.add(copy);
    const kustomization = await readKustomization(walk.work, to.files, to.folder);
    if (kustomization === null) blockRender(walk.work, cannotRender(`${to.folder} has no kustomization.yaml`));
    else await visit(walk, to, kustomization);
  }
  return `./${posix.relative(posix.join("/", from.root, from.folder), `/${copy}`)}`;
}

async function copyRemote(walk: Walk, place: Place, address: string): Promise<string> {
  const found = await walk.work.downloads.remote(address, walk.work.job.trees[0].allowedRemotes);
  if (found.kind === "file") return addText(walk, place, found.data);
  const root = walk.remotes.get(found.archive) ?? `remote-${walk.remotes.size}`;
  walk.remotes.set(found.archive, root);
  return copyBase(walk, place, { files: found.files, folder: found.folder, root });
}
