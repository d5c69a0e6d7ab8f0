// Reads from `.gitattributes` whether a file is marked as generated. The patterns are those of gitattributes(5).
import { join } from "node:path/posix";
import { matchesGlob } from "../../../kubernetes/gitops/argo-glob.ts";
import { readInTree } from "./sources.ts";

/** GitHub and Gitea know the first, and GitLab both. */
const attributePattern = /^([-!]?)(?:linguist|gitlab)-generated(?:=(.*))?$/;

/** Returns the path of the `.gitattributes` that marks the file, or null. A deeper file and a later line win. */
export async function findGeneratedMark(directory: string, path: string): Promise<string | null> {
  const steps = path.split("/");
  let mark: string | null = null;
  for (const depth of steps.keys()) {
    const file = join(...steps.slice(0, depth), ".gitattributes");
    const text = (await readInTree(directory, file))?.toString() ?? "";
    for (const line of text.split("\n").filter((candidate) => candidate.includes("-generated"))) {
      const [, quoted, plain = "", attributes = ""] = /^(?:"([^"]*)"|([^#\s]\S*))\s(.*)$/.exec(line.trim()) ?? [];
      const found = attributes
        .split(/\s+/)
        .flatMap((word) => [attributePattern.exec(word) ?? []].filter(({ length }) => length > 0));
      const [isSet, sign, value] = found.at(-1) ?? [];
      if (isSet !== undefined && matchesPath(quoted ?? plain, steps.slice(depth)))
        mark = sign === "" && value !== "false" ? file : null;
    }
  }
  return mark;
}

/** Without a slash, a pattern matches a file's name at any depth. One that matches a folder does not match its files. */
function matchesPath(pattern: string, steps: readonly string[]): boolean {
  const parts = pattern.includes("/") ? pattern.replace(/^\//, "").split("/") : ["**", pattern];
  let reached = [0];
  for (const [index, part] of parts.entries()) {
    const first = Math.min(steps.length + 1, ...reached) + (index === parts.length - 1 ? 1 : 0);
    const glob = part.replaceAll(/(?<!\\)[{}]/g, "\\$&").replaceAll("[^", "[!");
    reached =
      part === "**"
        ? [...Array(steps.length + 1).keys()].filter((position) => position >= first)
        : reached
            .filter((position) => position < steps.length && matchesGlob(glob, steps[position] ?? ""))
            .map((position) => position + 1);
  }
  return reached.includes(steps.length);
}
