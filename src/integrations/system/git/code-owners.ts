// Reads a branch's CODEOWNERS, and matches paths as the hosts do. Node's own globs skip names that begin with a dot.

import { isRefusal } from "../../../core/refusal.ts";
import { catchRefusal } from "./calls.ts";
import { readText } from "./files.ts";
import type { Host } from "./host.ts";

/** GitHub ignores a larger file. */
const maxLength = 3_000_000;

/** Returns the lines of the first file that exists, or null if it can't be read. */
export async function readCodeOwners(host: Host, branch: string, files: readonly string[]): Promise<string[] | null> {
  const text = await catchRefusal(async () => {
    const head = (await host.branchHead(branch)) ?? "";
    for (const file of files) {
      const found = await readText(host, head, file);
      if (found !== null) return found;
    }
    return "";
  });
  return isRefusal(text) || text.length > maxLength ? null : text.split("\n").map((line) => line.trim());
}

/** Returns the pattern and the words after it. A backslash keeps a space in the pattern. */
export function splitEntry(line: string): { readonly pattern: string; readonly words: readonly string[] } {
  const [pattern = "", ...words] = line.startsWith("#") ? [] : line.trim().split(/(?<!\\)\s+/);
  return { pattern: pattern.replaceAll(/\\([ #])/g, "$1"), words };
}

/** `matchesPath` takes a class such as `[a-c]` for any character, so its match is not sure. */
export const hasClass = (pattern: string): boolean => pattern.includes("[");

/** `*` and `?` stay within a name, and `**` stands for any number of folders. */
export function matchesPath(pattern: string, path: string): boolean {
  const parts = pattern.replaceAll(/\[[^[\]/]+\]/g, "?").split("/");
  return matchesAll({ parts: parts.filter((part) => part !== ""), star: "**" }, path.split("/"), (part, name) =>
    matchesAll({ parts: [...part], star: "*" }, [...name], (one, other) => one === "?" || one === other),
  );
}

/** Returns only to the last star, so that no pattern takes exponential time. */
function matchesAll(
  { parts, star }: { readonly parts: readonly string[]; readonly star: string },
  items: readonly string[],
  fits: (part: string, item: string) => boolean,
): boolean {
  let [next, item, afterStar, taken] = [0, 0, -1, 0];
  while (item < items.length) {
    const part = parts[next];
    if (part === star) [next, afterStar, taken] = [next + 1, next + 1, item];
    else if (part !== undefined && fits(part, items[item] ?? "")) [next, item] = [next + 1, item + 1];
    else if (afterStar === -1) return false;
    else [next, item, taken] = [afterStar, taken + 1, taken + 1];
  }
  return parts.slice(next).every((part) => part === star);
}
