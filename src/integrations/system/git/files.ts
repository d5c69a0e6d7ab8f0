// Reads single files from a commit's tree, and checks them against their Git ids.

import { isUtf8 } from "node:buffer";
import { createHash } from "node:crypto";
import { refuse } from "../../../core/refusal.ts";
import { Refused } from "./calls.ts";
import { type Host, isObjectId, modes, type TreeEntry } from "./host.ts";

/** The id that Git gives an object. `like` is another id of the repository, which may use SHA-1 or SHA-256. */
export function objectId(type: "blob" | "tree" | "commit", content: Buffer, like = ""): string {
  const hash = createHash(like.length === 64 ? "sha256" : "sha1");
  return hash.update(`${type} ${content.length}\0`).update(content).digest("hex");
}

/** The id of a folder with these entries. Git sorts a folder as if its name ended with a slash. */
export function treeId(entries: readonly TreeEntry[], like = ""): string {
  const rows = entries.map(({ path, mode, id }) => {
    const name = path.slice(path.lastIndexOf("/") + 1);
    const row = [Buffer.from(`${mode.replace(/^0/, "")} ${name}\0`), Buffer.from(id, "hex")];
    return { key: Buffer.from(mode === modes.folder ? `${name}/` : name), row };
  });
  return objectId("tree", Buffer.concat(rows.sort((a, b) => a.key.compare(b.key)).flatMap(({ row }) => row)), like);
}

export const parentFolder = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf("/")));

export const isInAny = (folders: ReadonlySet<string>, path: string): boolean =>
  path !== "" && (folders.has(parentFolder(path)) || isInAny(folders, parentFolder(path)));

export function rootEntry(commit: string): TreeEntry {
  if (isObjectId(commit)) return { path: "", mode: modes.folder, id: commit };
  const hint = "Name a branch, or a commit by its full id.";
  throw new Refused(refuse("bad-argument", `“${commit.slice(0, 80)}” is not the id of a commit.`, hint));
}

/** Links are not followed. */
export async function entryAt(host: Pick<Host, "list">, commit: string, path: string): Promise<TreeEntry | null> {
  if (path === "") return rootEntry(commit);
  const folder = await entryAt(host, commit, parentFolder(path));
  if (folder?.mode !== modes.folder) return null;
  return (await host.list(commit, folder)).find((entry) => entry.path === path) ?? null;
}

export const isFile = ({ mode }: TreeEntry): boolean => mode.startsWith("100");

export async function readContent(host: Host, { id, path }: TreeEntry): Promise<Buffer> {
  const content = await host.blob(id);
  if (objectId("blob", content, id) === id) return content;
  throw new Refused(host.calls.api.message(`it did not send all of ${path}, which may be too large`));
}

export async function readText(host: Host, commit: string, path: string): Promise<string | null> {
  const entry = await entryAt(host, commit, path);
  if (entry === null) return null;
  const content = isFile(entry) ? await readContent(host, entry) : null;
  if (content !== null && isUtf8(content)) return content.toString("utf8");
  const message = `${path} in ${host.calls.name} is not ${content === null ? "a regular file" : "UTF-8 text"}.`;
  throw new Refused(refuse("unreadable-file", message, "Make this change in Git by hand."));
}
