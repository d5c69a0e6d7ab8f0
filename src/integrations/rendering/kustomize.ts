// Follows a kustomization to every file that it reads, and builds a copy of only those.
// The copy holds each kustomization exactly as it was checked here, so kustomize can't find another path or address in it.
import { posix } from "node:path";
import { isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { RenderInput } from "../../core/ports/rendering.ts";
import { type Files, joinInside } from "./files.ts";
import { checkFields, checkTransformer, isAddress } from "./kustomize-fields.ts";
import { splitDocuments } from "./objects.ts";
import { addCopy, type Copies } from "./program.ts";
import { cannotRender, unsupported } from "./refused.ts";
import { blockRender, textsAt, type Work } from "./work.ts";

const fileNames = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

/** A folder of a tree, and the folder in the copy that corresponds to the tree's root. */
interface Place {
  readonly files: Files;
  readonly folder: string;
  readonly root: string;
}

interface Walk {
  readonly work: Work;
  readonly copies: Copies;
  readonly seen: Set<string>;
  /** Remote repository → its root in the copy. */
  readonly remotes: Map<string, string>;
  /** The controller would decrypt patches and generators' files first. */
  readonly decrypts: boolean;
}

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
}

/** Returns the YAML text of each rendered object. */
export async function kustomize(work: Work, build: Build): Promise<readonly string[]> {
  const { files, folder, kustomization, decrypts = false } = build;
  const root = posix.join("tree", folder);
  const walk: Walk = { work, copies: new Map(), seen: new Set([root]), remotes: new Map(), decrypts };
  await visit(walk, { files, folder, root: "tree" }, kustomization);
  if (!work.isRendering) return [];
  // Flux, and many installations of Argo CD, let a kustomization read files above its folder. Each path was checked.
  return splitDocuments(
    await work.run("kustomize", ["build", "--load-restrictor=LoadRestrictionsNone", root], walk.copies),
  );
}

async function visit(walk: Walk, place: Place, kustomization: JsonObject): Promise<void> {
  const where = `the kustomization of ${place.folder}`;
  if ((await place.files.find(place.folder))?.path !== place.folder) throw unsupported(`a link to ${where}`);
  blockRender(walk.work, checkFields(kustomization, where));
  const checked: Record<string, Json> = { ...kustomization };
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
    await mapItems(key, (item) => copyTransformer(walk, place, item));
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
  for (const key of ["components", "resources", "bases"])
    await mapItems(key, (item) => copyResource(walk, place, String(item)));
  await useChartFiles(place, kustomization);
  if (walk.work.isRendering)
    addCopy(walk.copies, posix.join(place.root, place.folder, "kustomization.yaml"), asYaml(checked));
}

/** Writes JSON, and escapes the characters that YAML treats as line ends. */
const asYaml = (value: Json): string =>
  JSON.stringify(value).replaceAll(
    /[\u007f-\u009f\u2028\u2029\ufeff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

const isInline = (item: Json): boolean => /\n|^\s*\{/.test(String(item));

/** kustomize treats text that it can't parse as a path, so each text goes into its own file. */
function addText({ copies }: Walk, { root, folder }: Place, text: string | Buffer): string {
  const path = `added/${copies.size}.yaml`;
  addCopy(copies, path, text);
  return posix.relative(posix.join("/", root, folder), `/${path}`);
}

async function copyFile(walk: Walk, place: Place, reference: string, role: RenderInput["role"]): Promise<string> {
  const { work, copies } = walk;
  await work.step();
  if (isAddress(reference)) {
    blockRender(work, unsupported(`the address ${reference} outside of resources and components`));
    return reference;
  }
  const path = joinInside(place.folder, reference);
  await place.files.use(path, role);
  if (!work.isRendering) return reference;
  if (fileNames.includes(posix.basename(path))) throw unsupported(`${path} as a plain file`);
  const data = await place.files.read(path);
  if (walk.decrypts && role !== "manifest" && data.includes("ENC[AES256_GCM,"))
    throw cannotRender(`${path} is encrypted, and the bot decrypts nothing`);
  addCopy(copies, posix.join(place.root, path), data);
  return posix.relative(`/${place.folder}`, `/${path}`).replace(/^(?!\.\.\/)/, "./");
}

async function copyGenerator(walk: Walk, place: Place, item: Json): Promise<Json> {
  const copy = (reference: string) => copyFile(walk, place, reference, "other");
  const [files, envs]: [string[], string[]] = [[], []];
  for (const source of textsAt(item, "files")) {
    const keyEnd = source.indexOf("=") + 1;
    files.push(source.slice(0, keyEnd) + (await copy(source.slice(keyEnd))));
  }
  for (const source of [...textsAt(item, "envs"), textAt(item, "env")])
    if (source !== "") envs.push(await copy(source));
  return { ...mapAt(item), files, envs, env: "" };
}

async function copyTransformer(walk: Walk, place: Place, item: Json): Promise<string> {
  const { work } = walk;
  if (!isInline(item) && isAddress(String(item))) return copyFile(walk, place, String(item), "patch");
  const path = isInline(item) ? null : joinInside(place.folder, String(item));
  if (path !== null && (await place.files.find(path))?.kind === "folder") {
    blockRender(work, unsupported(`the folder ${path} as a transformer or generator`));
    return copyResource(walk, place, String(item));
  }
  if (path !== null) await place.files.use(path, "patch");
  const name = path ?? `a transformer in ${place.folder}`;
  const checked: string[] = [];
  for (const config of await work.yaml.documents(path === null ? String(item) : await place.files.text(path), name)) {
    blockRender(work, checkTransformer(config, name));
    const patch = textAt(config, "path");
    checked.push(asYaml(patch === "" ? config : { ...config, path: await copyFile(walk, place, patch, "patch") }));
  }
  return addText(walk, place, checked.join("\n---\n"));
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

/** `helmCharts` is not rendered, but its inputs are known. */
async function useChartFiles({ files, folder }: Place, kustomization: JsonObject): Promise<void> {
  const charts = listAt(kustomization, "helmCharts").filter(isJsonObject);
  const values = charts.flatMap((chart) => [textAt(chart, "valuesFile"), ...textsAt(chart, "additionalValuesFiles")]);
  for (const file of values) if (file !== "" && !isAddress(file)) await files.use(joinInside(folder, file), "values");
  if (charts.length > 0)
    await files.use(joinInside(folder, textAt(kustomization, "helmGlobals", "chartHome") || "charts"), "folder");
}
