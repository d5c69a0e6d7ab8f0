// Finds the Helm templates that render differently from the stored release although the values are unchanged.
import { type JsonObject, listAt, numberAt, textAt } from "../../../core/json/json.ts";

/** These hooks never run in an upgrade. A test is approved separately, and an existing release is never installed. */
const idleEvents: readonly unknown[] = ["test", "pre-install", "post-install"];

export function withoutIdleHooks(release: JsonObject): JsonObject {
  const isIdle = (events: readonly unknown[]): boolean => events.every((event) => idleEvents.includes(event));
  return { ...release, hooks: listAt(release, "hooks").filter((hook) => !isIdle(listAt(hook, "events"))) };
}

/** The templates that render differently. Their contents may hold secrets, so only names are given. */
export function changedTemplates(stored: JsonObject, rendered: JsonObject): readonly string[] {
  const revision = numberAt(stored, 0, "version");
  return differingTemplates(
    stored,
    rendered,
    (old, next) => isSameLine(old, next, revision) || areChecksums(old, next),
  );
}

export function hasOtherChecksums(stored: JsonObject, rendered: JsonObject): boolean {
  return differingTemplates(stored, rendered, (old, next) => old === next || !areChecksums(old, next)).length > 0;
}

export const unstableTemplates = (first: JsonObject, second: JsonObject): readonly string[] =>
  differingTemplates(first, second, (a, b) => a === b);

function differingTemplates(
  first: JsonObject,
  second: JsonObject,
  isSame: (a: string, b: string) => boolean,
): readonly string[] {
  const [before, after] = [linesByTemplate(first), linesByTemplate(second)];
  return [...new Set([...before.keys(), ...after.keys()])].filter((name) => {
    const [old, next] = [before.get(name) ?? [], after.get(name) ?? []];
    return old.length !== next.length || !old.every((line, index) => isSame(line, next[index] ?? ""));
  });
}

/**
 * An installation generates a random password once for the Secret and again for its checksum. Upgrades look the
 * password up, so the first upgrade corrects the checksum. The content that a checksum covers is compared separately.
 */
function areChecksums(stored: string, rendered: string): boolean {
  const [old, next] = [stored, rendered].map((line) => checksumLine.exec(line)?.[1]);
  return old !== undefined && old === next;
}

export const checksumLine = /^( +["']?checksum\/[\w.-]+["']?: +)["']?[0-9a-f]{64}["']?$/;

/** Versions of Helm differ in the blank lines between documents. */
function linesByTemplate(release: JsonObject): ReadonlyMap<string, readonly string[]> {
  const hooks = listAt(withoutIdleHooks(release), "hooks").map(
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
