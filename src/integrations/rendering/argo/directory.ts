// Reads the plain manifests of an Application's folder. It needs no program.
import { posix } from "node:path";
import { type JsonObject, mapAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { matchesAnyWildcard } from "../../../core/text/glob.ts";
import type { Files } from "../files.ts";
import { expandList } from "../objects.ts";
import { cannotRender, checkKeys, unsupported } from "../refused.ts";
import { blockRender, type Work } from "../work.ts";
import type { Source } from "./source.ts";

const maxCharacters = 50_000_000;
const maxPatterns = 200;

export async function renderDirectory(work: Work, { spec, files, folder }: Source): Promise<readonly KubeObject[]> {
  if (files === null) return [];
  const settings = mapAt(spec, "directory");
  blockRender(work, checkKeys(settings, "recurse include exclude", "the Application's directory"));
  const objects: KubeObject[] = [];
  let characters = 0;
  for (const path of await listManifests(work, { files, folder }, settings)) {
    // Jsonnet can import any file of the repository.
    if (path.endsWith(".jsonnet")) throw unsupported(`Jsonnet, as in ${path}`);
    await files.use(path, "manifest");
    await work.step();
    if (!work.isRendering) continue;
    const text = await files.text(path);
    characters += text.length;
    if (characters > maxCharacters) throw cannotRender(`its files have more than ${maxCharacters / 1e6} MB`);
    for (const object of await readObjects(work, text, path)) objects.push(object);
  }
  await files.use(folder, "folder");
  return objects;
}

/** Argo CD skips a file that does not look like a manifest. */
async function readObjects(work: Work, text: string, path: string): Promise<readonly KubeObject[]> {
  const has = (key: string): boolean =>
    text.includes(path.endsWith(".json") ? `"${key}"` : `${key}:`) || text.includes(`"${key}":`);
  if (text.includes("+argocd:skip-file-rendering") || !["apiVersion", "kind", "metadata"].every(has)) return [];
  return (await work.yaml.documents(text, path)).flatMap((document) => expandList(document, path));
}

async function listManifests(
  work: Work,
  root: { files: Files; folder: string },
  settings: JsonObject,
): Promise<readonly string[]> {
  const [include, exclude] = [
    expandBraces(textAt(settings, "include") || "*"),
    expandBraces(textAt(settings, "exclude")),
  ];
  const found: string[] = [];
  const scan = async (subfolder: string): Promise<void> => {
    for (const [name, kind] of await root.files.list(posix.join(root.folder, subfolder))) {
      await work.step();
      const [relative, path] = [posix.join(subfolder, name), posix.join(root.folder, subfolder, name)];
      if (kind === "folder" && settings.recurse === true) await scan(relative);
      const isWanted = matchesAnyWildcard(include, relative) && !matchesAnyWildcard(exclude, relative);
      if (isWanted && /\.(?:ya?ml|json|jsonnet)$/.test(name) && (await root.files.find(path))?.kind === "file")
        found.push(path);
    }
  };
  await scan(".");
  return found;
}

/** Expands `{a,b}` into separate patterns. For Argo CD, `*` also matches slashes. */
function expandBraces(glob: string): readonly string[] {
  if (/[?[\\]/.test(glob) || glob.length > 2_000) throw unsupported(`the pattern “${glob}”`);
  const [waiting, patterns]: [string[], string[]] = [[glob], []];
  for (const pattern of waiting) {
    const braces = /\{([^{}]*)\}/.exec(pattern);
    if (braces === null) patterns.push(pattern);
    else waiting.push(...(braces[1] ?? "").split(",").map((choice) => pattern.replace(braces[0], () => choice)));
    if (waiting.length > maxPatterns) throw unsupported(`the pattern “${glob}”`);
  }
  return patterns;
}
