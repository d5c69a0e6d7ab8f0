// Parses a repository's YAML and the programs' output in a worker thread of its own, and caches the results by content.
import { hash } from "node:crypto";
import type { JsonObject } from "../../core/json/json.ts";
import type { Manifests } from "../../core/ports/manifests.ts";
import { isRefusal } from "../../core/refusal.ts";
import { openManifests } from "../yaml/manifests.ts";
import { makeCache } from "./cache.ts";
import { cannotRender } from "./refused.ts";

export interface Yaml {
  readonly manifests: Manifests;
  /** The text's documents that are not empty. `name` is for messages. */
  documents(text: string, name: string): Promise<readonly JsonObject[]>;
  /** Parses a file with at most one document. */
  map(text: string, name: string): Promise<JsonObject>;
  close(): Promise<void>;
}

/** These are higher than the limits for pasted manifests, because a render can't be split, and the machine may be busy. */
const limits = { bytes: 50_000_000, documents: 20_000, aliases: 10_000, nodes: 1_000_000, deadlineMs: 60_000 };
const maxCachedCharacters = 4_000_000;
const charactersPerEntry = 200;

export function openYaml(): Yaml {
  const manifests = openManifests(limits);
  const cache = makeCache<readonly JsonObject[]>(maxCachedCharacters);
  const parse = async (text: string, name: string): Promise<readonly JsonObject[]> => {
    const read = await manifests.read(text, "maps");
    if (!isRefusal(read)) return read.map(({ content }) => content);
    if (read.code === "empty-manifest") return [];
    throw cannotRender(`${name} is unreadable: ${read.message.replace(/\.$/, "")}`);
  };
  const documents: Yaml["documents"] = (text, name) =>
    cache(hash("sha256", text), () => parse(text, name), text.length + charactersPerEntry);
  return {
    manifests,
    documents,
    async map(text, name) {
      const [first = {}, second] = await documents(text, name);
      if (second !== undefined) throw cannotRender(`${name} has several documents`);
      return first;
    },
    close: () => manifests.close(),
  };
}
