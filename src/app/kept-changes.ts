// What was seen to change in clusters, in a file of the data directory for each, so that a restart forgets little.
import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { writeWhole } from "../audit/write-whole.ts";
import type { KeptChanges } from "../integrations/kubernetes/recent/keep.ts";

/** A file that can't be read is an empty one: the answer then says since when changes were seen. */
export function keptChanges(dataDirectory: string): KeptChanges {
  const folder = join(dataDirectory, "changes");
  const fileOf = (cluster: string): string => `${encodeURIComponent(cluster)}.json`;
  return {
    read: (cluster) => readFile(join(folder, fileOf(cluster)), "utf8").catch(() => ""),
    async write(cluster, text) {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await writeWhole(folder, { name: fileOf(cluster), text, mode: 0o600 });
    },
  };
}
