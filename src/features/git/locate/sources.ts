// Reads the files of the repository that may hold a value, and keeps the edits made to them so far.
import { isUtf8 } from "node:buffer";
import { readFile, realpath, stat } from "node:fs/promises";
import { join } from "node:path";
import type { YamlNode } from "../../../core/ports/yaml-outline.ts";
import { applySplices, type Splice } from "../../../core/records/git.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { nodeAt, nodeText } from "./nodes.ts";
import { outlineText, type TextFormat } from "./text-files.ts";
import type { Search } from "./wanted.ts";

export interface Source {
  readonly path: string;
  readonly text: string;
  readonly documents: readonly YamlNode[];
  /** Why the bot never changes the file: "is encrypted". */
  readonly locked: string | null;
  /** Set for a file that is not read as YAML. */
  readonly format?: TextFormat;
}

export interface EditedFile {
  readonly before: Source;
  readonly splices: readonly Splice[];
  readonly text: string;
}

/** The edited files by path. */
export type Edits = ReadonlyMap<string, EditedFile>;

const maxFileBytes = 5 * 2 ** 20;

/** Follows links. Returns null for a path that is missing or outside the tree. */
export async function realPathIn(directory: string, path: string): Promise<string | null> {
  const [root, real] = await Promise.all([realpath(directory), realpath(join(directory, path)).catch(() => "")]);
  return `${real}/`.startsWith(`${root}/`) ? real.slice(root.length + 1) || "." : null;
}

/** Returns null for a link, a folder, a missing file or a file that is too large. */
export async function readInTree(directory: string, path: string): Promise<Buffer | null> {
  const found = (await realPathIn(directory, path)) === path ? await stat(join(directory, path)) : null;
  return found?.isFile() && found.size <= maxFileBytes ? readFile(join(directory, path)) : null;
}

/** Returns null for a file that is not YAML, or that contains none of `needles`, since parsing is the slowest step. */
export async function readSource(
  search: Search,
  path: string,
  edits: Edits,
  needles: readonly string[],
): Promise<Source | null | Refusal> {
  const file = await readInTree(search.trees[0].directory, path);
  const text = edits.get(path)?.text ?? file?.toString("utf8") ?? "";
  const lowerCase = text.toLowerCase();
  if (file === null || !needles.some((needle) => lowerCase.includes(needle.toLowerCase()))) return null;
  const documents = await search.manifests.outline(text);
  if (documents === null || isRefusal(documents)) return documents;
  const locked = documents.some(isEncrypted) ? "is encrypted" : isUtf8(file) ? null : "is not UTF-8";
  return { path, text, documents, locked };
}

export async function readTextSource(
  search: Search,
  { path, format }: { readonly path: string; readonly format: TextFormat },
  edits: Edits,
): Promise<Source | null> {
  const file = await readInTree(search.trees[0].directory, path);
  if (file === null) return null;
  const text = edits.get(path)?.text ?? file.toString("utf8");
  const locked = text.includes("ENC[AES256_GCM,") ? "is encrypted" : isUtf8(file) ? null : "is not UTF-8";
  return { path, text, documents: outlineText(text, format), locked, format };
}

/** The checksum of SOPS also covers the values that it leaves readable. */
const isEncrypted = (document: YamlNode): boolean =>
  nodeAt(document, "sops")?.kind === "map" || nodeText(document, "kind") === "SealedSecret";

/** `splices` refer to `source`, which has the earlier edits. */
export function withEdit(edits: Edits, source: Source, splices: readonly Splice[]): Edits {
  const earlier = edits.get(source.path);
  const before = earlier?.before ?? source;
  const all = splices.reduceRight(composeSplices, earlier?.splices ?? []);
  return new Map(edits).set(source.path, { before, splices: all, text: applySplices(before.text, all) });
}

/** Adds a splice of the edited text to the splices of the original, and merges it with those that it touches. */
function composeSplices(earlier: readonly Splice[], next: Splice): readonly Splice[] {
  let shift = 0;
  const placed = earlier.map((splice) => {
    const start = splice.offset + shift;
    shift += splice.text.length - splice.length;
    return { splice, start, end: start + splice.text.length, shiftAfter: shift };
  });
  const end = next.offset + next.length;
  const left = placed.filter((range) => range.end < next.offset);
  const right = placed.filter((range) => range.start > end);
  const touched = placed.slice(left.length, placed.length - right.length);
  const [first, last] = [touched[0], touched.at(-1)];
  const head = first?.splice.text.slice(0, Math.max(next.offset - first.start, 0)) ?? "";
  const tail = last?.splice.text.slice(end - last.start) ?? "";
  const offset = next.offset - head.length - (left.at(-1)?.shiftAfter ?? 0);
  const length = end + tail.length - ((last ?? left.at(-1))?.shiftAfter ?? 0) - offset;
  const merged = { offset, length, text: head + next.text + tail };
  return [...left.map(({ splice }) => splice), merged, ...right.map(({ splice }) => splice)];
}
