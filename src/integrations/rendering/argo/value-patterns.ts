// Expands a pattern in an Application's `valueFiles`, in the order of Go's doublestar, which Argo CD uses.
import { posix } from "node:path";
import { RE2JS } from "re2js";
import type { Files } from "../files.ts";
import { cannotRender } from "../refused.ts";
import type { Work } from "../work.ts";

export const isPattern = (path: string): boolean => /[*?[]/.test(path);

const maxFiles = 200;

/** Names are sorted. With `**`, a folder's own files come before those of its subfolders. */
export async function expandPattern(work: Work, files: Files, pattern: string): Promise<readonly string[]> {
  const listFolder = async (path: string): Promise<readonly string[]> => {
    await work.step();
    return (await files.find(path))?.kind === "folder" ? [...(await files.list(path)).keys()] : [];
  };
  const withSubfolders = async (path: string): Promise<readonly string[]> => {
    const all = (await files.find(path))?.kind === "folder" ? [path] : [];
    for (const name of await listFolder(path)) all.push(...(await withSubfolders(posix.join(path, name))));
    return all;
  };
  let paths: readonly string[] = ["."];
  for (const segment of pattern.split("/")) {
    const [matcher, next]: [RE2JS, string[]] = [compile(segment, pattern), []];
    for (const path of paths)
      if (segment === "**") next.push(...(await withSubfolders(path)));
      else for (const name of await listFolder(path)) if (matcher.matches(name)) next.push(posix.join(path, name));
    paths = [...new Set(next)];
  }
  if (paths.length > maxFiles) throw cannotRender(`more than ${maxFiles} values files match ${pattern}`);
  return paths;
}

function compile(segment: string, pattern: string): RE2JS {
  const refused = () => cannotRender(`it does not support the pattern “${pattern}”`, "List the files in valueFiles.");
  const source = segment.replaceAll(/\[([!^]?)([\w.-]+)\]|[^\w]/gu, (whole, negation?: string, set?: string) => {
    if (set !== undefined) return `[${negation === "" ? "" : "^"}${set}]`;
    if ("[{\\".includes(whole)) throw refused();
    return whole === "*" ? ".*" : whole === "?" ? "." : RE2JS.quote(whole);
  });
  try {
    return RE2JS.compile(source);
  } catch {
    throw refused();
  }
}
