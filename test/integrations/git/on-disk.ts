// Reads a tree of the cache, and makes the files of a repository with many services.
import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";

/** Path → content. A link is `-> TARGET`. */
export function readTree(directory: string, folder = ""): Record<string, string> {
  return Object.fromEntries(
    readdirSync(join(directory, folder), { withFileTypes: true }).flatMap((entry) => {
      const [path, place] = [join(folder, entry.name), join(directory, folder, entry.name)];
      if (entry.isDirectory()) return Object.entries(readTree(directory, path));
      return [[path, entry.isFile() ? readFileSync(place, "utf8") : `-> ${readlinkSync(place)}`]];
    }),
  );
}

/** Four files for each service. They are random, so that no archive can compress them away. */
export const manyServices = (count: number): Record<string, string> =>
  Object.fromEntries(
    Array.from({ length: count * 4 }, (_, index) => [
      `apps/service-${index % count}/${index < count * 2 ? "base" : "prod"}/${Math.floor(index / count) % 2}.yaml`,
      randomBytes(2_000).toString("hex"),
    ]),
  );
