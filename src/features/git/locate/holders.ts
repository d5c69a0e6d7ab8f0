// Searches the repository for the lines that hold a field's present value. It reports where they are, never their text.
import { basename } from "node:path/posix";
import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { textAt } from "../../../core/json/json.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { isScalar } from "../../../kubernetes/edits.ts";
import { stepName } from "../../../kubernetes/locate/fields.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import { parseImage } from "../../../kubernetes/locate/image.ts";
import { isOthersValues } from "./chart-data.ts";
import { findSecretValues } from "./file-change.ts";
import { listFiles, readsFile } from "./readers.ts";
import type { Renders } from "./renders.ts";
import { readInTree } from "./sources.ts";
import type { AppInCluster } from "./wanted.ts";

export interface Holder {
  readonly path: string;
  readonly line: number;
  /** The app or its parent reads the file. Any other may be the input of an ApplicationSet or of CI. */
  readonly isRead: boolean;
}

export interface Holders {
  /** null if there is nothing to search for, or nothing may be told. */
  readonly files: readonly Holder[] | null;
  /** The search ended at a limit. */
  readonly isCut: boolean;
}

const limits = { files: 2_000, bytes: 20 * 2 ** 20, matches: 40 };
const unsearchedPattern = /\.(md|rst|lock|sum|png|jpe?g|gif|svg|pdf|t?gz|zip|age|gpg|enc|pem|key)$|(^|\/)\.env/i;
const secretFilePattern = /ENC\[|^\s*"?sops"?:|\$ANSIBLE_VAULT|\0|kind"?: *"?SealedSecret/m;

/** `template` is the workload's own, if it is known. */
export async function findHolders(renders: Renders, goal: Goal, template: string | null): Promise<Holders> {
  const { app, trees } = renders.search;
  const pattern = app.title === null ? null : valuePattern(goal);
  const listed = await renders.inputs(app);
  if (pattern === null || isRefusal(listed)) return { files: null, isCut: false };
  const image = goal.kind === "image" ? basename(parseImage(String(goal.current)).name) : "";
  const names = [goal.names[0] ?? "", textAt(app.object, "metadata", "name"), image].filter(Boolean);
  const isNamed = (text: string) => names.some((name) => text.includes(name));
  const all = (await listFiles(trees[0].directory, ".")).filter(
    (path) => !unsearchedPattern.test(path) && !isOthersTemplate(path, template),
  );
  const ranked = Map.groupBy(all, (path) => (readsFile(listed, path) ? "read" : isNamed(path) ? "named" : "other"));
  const paths = (["read", "named", "other"] as const).flatMap((rank) => ranked.get(rank) ?? []);
  let bytes = 0;
  const found = await mapConcurrently(paths.slice(0, limits.files), 8, async (path) => {
    const text = bytes > limits.bytes ? "" : ((await readInTree(trees[0].directory, path))?.toString() ?? "");
    bytes += text.length;
    const isRelated = readsFile(listed, path) || isNamed(path) || isNamed(text);
    const line = isRelated && isSearchable(text, goal) ? findLine(text, pattern, goal, isNamed) : 0;
    return line === 0 ? [] : [{ path, line }];
  });
  const matches = found.flat();
  const inTemplate = matches.find(({ path }) => path === template);
  // The same count or amount elsewhere is chance.
  if (inTemplate !== undefined && goal.kind !== "image")
    return { files: [{ ...inTemplate, isRead: true }], isCut: false };
  const files = await mapConcurrently(matches.slice(0, limits.matches), 4, (match) => withReaders(renders, match));
  return {
    files: files.flat().toSorted((a, b) => Number(b.isRead) - Number(a.isRead)),
    isCut: paths.length > limits.files || bytes > limits.bytes || matches.length > limits.matches,
  };
}

/** Any template may include one whose name begins with `_`. */
const isOthersTemplate = (path: string, template: string | null): boolean =>
  template !== null &&
  path !== template &&
  /(^|\/)templates\//.test(path) &&
  !basename(path).startsWith("_") &&
  path.startsWith(template.replace(/(^|\/)templates\/.*/, "$1"));

/** Even the name of a file would tell where else a secret is used. */
export function valuePattern(goal: Goal): RegExp | null {
  const { kind, current, object } = goal;
  if (!isScalar(current) || current === "" || findSecretValues(object, [goal]).length > 0) return null;
  if (kind === "replicas")
    return new RegExp(
      `(replica|instances|count)\\w{0,20}["']? {0,9}[:=|] {0,9}(default )?["']?${Number(current)}(?![\\w.])`,
      "i",
    );
  const { name, tag, digest } = parseImage(String(current));
  const text = kind === "image" ? tag.replace(/^v/, "") || digest || name : (String(current).split("\n")[0] ?? "");
  return new RegExp(
    `(?<![\\w.-])v?${text.slice(0, 500).replaceAll(/[^\w ]/g, (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`)}(?![\\w.-])`,
  );
}

/** A value that somebody typed must not be compared with what a Secret holds. */
const isSearchable = (text: string, { kind, item, path }: Goal): boolean =>
  !secretFilePattern.test(text) &&
  (kind !== "other" || (!/kind"?: *"?Secret\b/.test(text) && text.includes(item ?? stepName(path.at(-1) ?? ""))));

/** A tag such as `2`, or `v2` without its `v`, also matches counts and ports. So a plain number needs a fitting key, or none. */
function mayHoldTag(line: string, pattern: RegExp): boolean {
  const isNumber = /^\d+(\.\d+)?$/.test(pattern.exec(line)?.[0] ?? "");
  return !isNumber || !/[:=]/.test(line) || /tag|version|image|release|build|revision|value/i.test(line);
}

/** In a file for many apps, the line that follows this one's name is the likeliest. Returns 0 if there is none. */
function findLine(text: string, pattern: RegExp, goal: Goal, isNamed: (text: string) => boolean): number {
  const isLikely = (line: string) => goal.kind !== "image" || isNamed(line) || mayHoldTag(line, pattern);
  const lines = pattern.test(text) ? text.split("\n") : [];
  const holds = (line: string) => pattern.test(line) && !/^\s*(#|(- )?"?apiVersion"?:)/.test(line) && isLikely(line);
  const named = lines.findIndex(isNamed);
  return lines.findIndex((line, index) => index >= named && holds(line)) + 1 || lines.findIndex(holds) + 1;
}

/** Leaves out the files of other apps. They don't give this app its value, and the person may not be allowed to see them. */
async function withReaders(
  { search: { app, parent, others }, mayRead, inputs }: Renders,
  match: Omit<Holder, "isRead">,
): Promise<readonly Holder[]> {
  const edits = new Map([[match.path, null]]);
  const reads = async (reader: AppInCluster) => {
    const listed = await inputs(reader);
    return (isRefusal(listed) || !isOthersValues(listed, match.path)) && mayRead(reader, edits);
  };
  if (await reads(app)) return [{ ...match, isRead: true }];
  if (parent !== null && (await reads(parent))) return parent.title === null ? [] : [{ ...match, isRead: true }];
  return (await mapConcurrently(others, 16, reads)).includes(true) ? [] : [{ ...match, isRead: false }];
}
