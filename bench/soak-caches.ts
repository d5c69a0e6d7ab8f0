// Lists the bounded caches that the soak's load fills, and lowers their limits in a copy of the program.
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { copyProgram } from "./shipped.ts";

export interface SoakCache {
  readonly name: string;
  readonly file: string;
  /** Where the file compares the size with the limit, with one space on each side of the operator. */
  readonly check: string;
  /** The limit in the soak. The cache is full once it has held so much. */
  readonly limit: number;
}

export const soakCaches: readonly SoakCache[] = [
  { name: "own-posts", file: "src/integrations/slack/own-posts.ts", check: "posts.size > maxPosts", limit: 50 },
  { name: "sent", file: "src/integrations/slack/outbox/sent-cache.ts", check: "known.size >= maxKeys", limit: 50 },
  // Two sets share this code: the deliveries, and the signatures.
  { name: "deliveries", file: "src/integrations/slack/seen.ts", check: "ends.size <= maxKeys", limit: 5_000 },
  { name: "rows", file: "src/store/row-cache.ts", check: "this.#chars > maxChars", limit: 30_000 },
  { name: "audit-block", file: "src/audit/block-tree.ts", check: "this.#last.size < blockRecords", limit: 16 },
  { name: "audit-blocks", file: "src/audit/block-tree.ts", check: "this.#open.size > maxOpenBlocks", limit: 4 },
  {
    name: "public-requests",
    file: "src/dispatch/privacy/guarded-store.ts",
    check: "plain.size >= maxPublicCached",
    limit: 10,
  },
  {
    name: "writes",
    file: "src/integrations/kubernetes/recent/write-log.ts",
    check: "this.#count <= maxWrites",
    limit: 20,
  },
  {
    name: "changes",
    file: "src/integrations/kubernetes/recent/change-log.ts",
    check: "this.#changes.length > maxChanges",
    limit: 20,
  },
  {
    name: "notices",
    file: "src/features/watches/notices/upkeep.ts",
    check: "superseded.length > maxSuperseded",
    limit: 10,
  },
];

/** Limits that are also used outside their check, and so are lowered where they are declared. */
export const soakConstants = [
  { file: "src/audit/block-tree.ts", name: "blockRecords", value: 16 },
  { file: "src/integrations/kubernetes/recent/change-log.ts", name: "maxChanges", value: 20 },
  { file: "src/integrations/kubernetes/recent/change-log.ts", name: "slack", value: 5 },
  { file: "src/features/watches/notices/upkeep.ts", name: "maxSuperseded", value: 10 },
  // Younger notices are never removed, so the usual ten minutes would pass before the first one is.
  { file: "src/features/watches/notices/upkeep.ts", name: "settledMs", value: 60_000 },
] as const;

/** No setting changes these limits, so a copy of the program gets others. Returns its command line. */
export function withSmallCaches(cli: string, copy: string): string {
  const copied = copyProgram(cli, copy);
  const chunks = globSync(join(copy, "dist/src/**/*.js"));
  for (const { name, file, check, limit } of soakCaches) {
    const [size = "", operator, constant] = check.split(" ");
    // The bundler numbers the names that several modules have.
    const sizePattern = size.replace(/^(?!this)\w+/, "$&\\d*").replaceAll(".", "\\.");
    const pattern = new RegExp(`(${sizePattern}) ${operator} ${constant}\\d*`);
    replaceInModule(chunks, file, { pattern, by: `$1 ${operator} soakLimit("${name}", $1, ${limit})` });
  }
  for (const { file, name, value } of soakConstants)
    replaceInModule(chunks, file, { pattern: new RegExp(`(var ${name}\\d*) = [^;]+;`), by: `$1 = ${value};` });
  return copied;
}

/** In a bundle, each module starts with a comment that names its file. */
function replaceInModule(
  chunks: readonly string[],
  file: string,
  { pattern, by }: { readonly pattern: RegExp; readonly by: string },
): void {
  let isFound = false;
  for (const chunk of chunks) {
    const text = readFileSync(chunk, "utf8");
    if (!text.includes(`// ${file}\n`)) continue;
    const modules = text.split(/^(?=\/\/ \S+$)/m);
    const changed = modules.map((one) => (one.startsWith(`// ${file}\n`) ? one.replace(pattern, by) : one)).join("");
    isFound ||= changed !== text;
    writeFileSync(chunk, changed);
  }
  if (!isFound) throw new Error(`the bundle's ${file} has no ${pattern}. Update bench/soak-caches.ts`);
}
