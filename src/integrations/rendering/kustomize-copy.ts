// Copies the single files that a kustomization reads, and returns the references that its copy has in their place.
import { posix } from "node:path";
import { type Json, type JsonObject, mapAt, textAt } from "../../core/json/json.ts";
import type { RenderInput } from "../../core/ports/rendering.ts";
import type { Dummies } from "./dummies.ts";
import { type Files, joinInside } from "./files.ts";
import type { Release } from "./helm.ts";
import { isAddress } from "./kustomize-fields.ts";
import { addCopy, type Copies } from "./program.ts";
import { cannotRender, unsupported } from "./refused.ts";
import { textsAt, type Work } from "./work.ts";

export const fileNames = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

/** A folder of a tree, and the folder in the copy that corresponds to the tree's root. */
export interface Place {
  readonly files: Files;
  readonly folder: string;
  readonly root: string;
}

export interface Walk {
  readonly work: Work;
  readonly copies: Copies;
  readonly seen: Set<string>;
  /** Remote repository → its root in the copy. */
  readonly remotes: Map<string, string>;
  /** The controller would decrypt patches and generators' files first. */
  readonly decrypts: boolean;
  /** What the controller tells charts about the cluster. null: it lets kustomize render no charts. */
  readonly helm: Pick<Release, "kubeVersion" | "apiVersions"> | null;
  /** The names of the charts in the copy. */
  readonly charts: string[];
  /** The `namespace` of each kustomization. A chart without its own inherits one. */
  readonly namespaces: Json[];
  readonly dummies: Dummies;
  /** Builds a folder of transformers or generators, and returns the YAML text of each. */
  readonly buildPlugins: (place: Place) => Promise<readonly string[]>;
}

/** Writes JSON, and escapes the characters that YAML treats as line ends. */
export const asYaml = (value: Json): string =>
  JSON.stringify(value).replaceAll(
    /[\u007f-\u009f\u2028\u2029\ufeff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

export const isInline = (item: Json): boolean => /\n|^\s*\{/.test(String(item));

/** `path` is from the root of the copy. */
export const relativePath = ({ root, folder }: Place, path: string): string =>
  posix.relative(posix.join("/", root, folder), `/${path}`);

/** kustomize treats text that it can't parse as a path, so each text goes into its own file. */
export function addText({ copies }: Walk, place: Place, text: string | Buffer): string {
  const path = `added/${copies.size}.yaml`;
  addCopy(copies, path, text);
  return relativePath(place, path);
}

export async function copyFile(
  walk: Walk,
  place: Place,
  reference: string,
  role: RenderInput["role"],
): Promise<string> {
  const { work, copies } = walk;
  await work.step();
  if (isAddress(reference))
    return work.isRendering ? addText(walk, place, await remoteFile(work, reference)) : reference;
  const path = joinInside(place.folder, reference);
  await place.files.use(path, role, role === "values" ? place.folder : undefined);
  if (!work.isRendering) return reference;
  if (fileNames.includes(posix.basename(path))) throw unsupported(`${path} as a plain file`);
  const data = await place.files.read(path);
  if (walk.decrypts && role !== "manifest" && data.includes("ENC[AES256_GCM,"))
    throw cannotRender(`${path} is encrypted, and the bot decrypts nothing`);
  addCopy(copies, posix.join(place.root, path), data);
  return posix.relative(`/${place.folder}`, `/${path}`).replace(/^(?!\.\.\/)/, "./");
}

const remoteFile = (work: Work, address: string): Promise<Buffer> =>
  work.downloads.file(address, work.job.trees[0].allowedRemotes);

export async function copyGenerator(walk: Walk, place: Place, item: Json): Promise<JsonObject> {
  const copy = (reference: string) => copyFile(walk, place, reference, "other");
  const [files, envs]: [string[], string[]] = [[], []];
  for (const source of textsAt(item, "files")) {
    const keyEnd = source.indexOf("=") + 1;
    // The key is the file's name by default, and a download has another name in the copy.
    const key = keyEnd === 0 && isAddress(source) ? `${posix.basename(source)}=` : source.slice(0, keyEnd);
    files.push(key + (await copy(source.slice(keyEnd))));
  }
  for (const source of [...textsAt(item, "envs"), textAt(item, "env")])
    if (source !== "") envs.push(await copy(source));
  return { ...mapAt(item), files, envs, env: "" };
}
