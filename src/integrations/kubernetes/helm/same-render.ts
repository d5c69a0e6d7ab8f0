// Finds the Helm templates that render differently from the stored release although the values are unchanged.
import { type JsonObject, listAt, numberAt, textAt } from "../../../core/json/json.ts";

/** The templates that render differently. Their contents may hold secrets, so only names are given. */
export function changedTemplates(stored: JsonObject, rendered: JsonObject): readonly string[] {
  const [before, after] = [linesByTemplate(stored), linesByTemplate(rendered)];
  const revision = numberAt(stored, 0, "version");
  return [...new Set([...before.keys(), ...after.keys()])].filter((name) => {
    const [old, next] = [before.get(name) ?? [], after.get(name) ?? []];
    return old.length !== next.length || !old.every((line, index) => isSameLine(line, next[index] ?? "", revision));
  });
}

/** Versions of Helm differ in the blank lines between documents. */
function linesByTemplate(release: JsonObject): ReadonlyMap<string, readonly string[]> {
  const hooks = listAt(release, "hooks").map(
    (hook) => `# Source: ${textAt(hook, "path")}\n${textAt(hook, "manifest")}`,
  );
  const templates = new Map<string, string[]>();
  let name = "the manifest";
  for (const line of [textAt(release, "manifest"), ...hooks].join("\n").split("\n")) {
    if (line.startsWith("# Source: ")) name = line.slice("# Source: ".length);
    else if (!/^(---)?\s*$/.test(line)) {
      const lines = templates.get(name) ?? [];
      lines.push(line.trimEnd());
      templates.set(name, lines);
    }
  }
  return templates;
}

/** A chart may print `.Release.Revision`. After a rollback, the manifest has the number of an earlier one. */
function isSameLine(stored: string, rendered: string, revision: number): boolean {
  if (stored === rendered) return true;
  const [old, next] = [stored.split(/(\d+)/), rendered.split(/(\d+)/)];
  const isRevision = (part: string, index: number): boolean =>
    next[index] === String(revision + 1) && /^[1-9]\d*$/.test(part) && Number(part) <= revision;
  return old.length === next.length && old.every((part, index) => part === next[index] || isRevision(part, index));
}
