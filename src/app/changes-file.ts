// Saves each cluster's recent changes to a file in the data directory, so that a restart loses few.
import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { writeFileAtomic } from "../audit/write-atomic.ts";
import type { RecentChangesStore } from "../integrations/kubernetes/recent/persist.ts";

/** An unreadable file counts as empty. Answers then say since when changes were seen. */
export function changesFileStore(dataDirectory: string): RecentChangesStore {
  const folder = join(dataDirectory, "changes");
  const fileOf = (cluster: string): string => `${encodeURIComponent(cluster)}.json`;
  return {
    read: (cluster) => readFile(join(folder, fileOf(cluster)), "utf8").catch(() => ""),
    async write(cluster, text) {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await writeFileAtomic(folder, { name: fileOf(cluster), text, mode: 0o600 });
    },
  };
}
