// Finds one version of a chart in a repository's index. Source: helm pkg/repo/v1/index.go.
// A public index has tens of megabytes of YAML, so only the lines of that version are parsed.

import { at, isJsonObject, type Json, listAt, textAt } from "../../core/json/json.ts";
import { readLargeJson } from "../../core/json/read-large-json.ts";
import type { ChartVersion } from "../../core/ports/chart-repositories.ts";
import type { Manifests } from "../../core/ports/manifests.ts";
import { isRefusal } from "../../core/refusal.ts";

interface IndexEntry {
  readonly url: string;
  readonly digest: string;
}

export const isIndex = (text: string): boolean => /(?:^|[{,]\s*)"?(?:apiVersion|entries)"?:/m.test(text);

export async function findEntry(
  text: string,
  chart: ChartVersion,
  manifests: Manifests,
): Promise<IndexEntry | null | "unreadable"> {
  const index = await parseYaml(text, chart, manifests);
  const entries = at(index, "entries");
  if (entries !== null && !isJsonObject(entries)) return "unreadable";
  const entry = listAt(entries, chart.name).find((item) => textAt(item, "version") === chart.version);
  if (entry === undefined) return null;
  const url = textAt(entry, "urls", 0);
  return url === "" ? "unreadable" : { url, digest: textAt(entry, "digest") };
}

export async function findVersions(
  text: string,
  name: string,
  manifests: Manifests,
): Promise<readonly string[] | "unreadable"> {
  // Every entry mentions the empty version.
  const entries = at(await parseYaml(text, { name, version: "" }, manifests), "entries");
  if (entries !== null && !isJsonObject(entries)) return "unreadable";
  return listAt(entries, name).map((item) => textAt(item, "version"));
}

async function parseYaml(text: string, chart: ChartVersion, manifests: Manifests): Promise<Json | undefined> {
  if (/^\s*\{/.test(text)) {
    const read = await readLargeJson(text, { maxValues: 2_000_000, maxDepth: 50 });
    return read.kind === "json" ? read.value : undefined;
  }
  const documents = await manifests.read(extractEntry(text.replaceAll("\r\n", "\n"), chart) ?? text, "maps");
  return isRefusal(documents) ? undefined : documents[0]?.content;
}

/** Returns an index with only the entries that mention the version, or null unless `entries` is in block style. */
function extractEntry(text: string, { name, version }: ChartVersion): string | null {
  const start = /^entries:[ \t]*\n(?:[ \t]*(?:#.*)?\n)*?( +)[^\s#]/m.exec(text);
  if (start === null) return null;
  const [, indent = ""] = start;
  const rest = text.slice(start.index);
  const key = new RegExp(`^${indent}["']?${name.replaceAll(".", "\\.")}["']?:`, "m").exec(rest);
  if (key === null) return "entries: {}";
  const below = rest.slice(key.index + key[0].length);
  const end = below.search(new RegExp(`\\n {0,${indent.length}}(?!- )[^\\s#]`));
  const block = end === -1 ? below : below.slice(0, end);
  const [, dash] = /^\s*?\n( *- +)/.exec(block) ?? [];
  if (dash === undefined) return `entries:\n${key[0]}${block}`;
  const items = block.split(`\n${dash}`).slice(1);
  const matching = items.filter((item) => item.includes(version)).map((item) => keepNeededKeys(item, dash.length));
  return `entries:\n${key[0]}${matching.map((item) => `\n${dash}${item}`).join("")}`;
}

/** Descriptions and annotations are most of an entry, and may hold anything. */
function keepNeededKeys(item: string, depth: number): string {
  if (item.startsWith("{")) return item;
  const indent = " ".repeat(depth);
  const keys = item.split(new RegExp(`\\n${indent}(?=[\\w"'])`));
  return keys.filter((key) => /^["']?(?:version|digest|urls)["']?:/.test(key)).join(`\n${indent}`);
}
