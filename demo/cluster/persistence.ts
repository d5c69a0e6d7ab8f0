// Saves a sample cluster to disk and loads it, so that the demo resumes where it stopped.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import type { Storage } from "./storage.ts";
import type { Timeline } from "./timeline.ts";

/** A cluster as it is kept: in a file, or for others that start from it. */
export interface SavedCluster {
  readonly format: "countersign-sample-cluster/v1";
  readonly ids: number;
  readonly state: ReturnType<Storage["snapshot"]>;
}

const FORMAT = "countersign-sample-cluster/v1";
const SETTLE_MS = 500;

export const savedClusterOf = (storage: Storage, ids: number): SavedCluster => ({
  format: FORMAT,
  ids,
  state: storage.snapshot(),
});

/** What the file holds; undefined when there is none. Throws when it is not ours. */
export function readSavedCluster(path: string): SavedCluster | undefined {
  if (!existsSync(path)) return undefined;
  const kept = JSON.parse(readFileSync(path, "utf8")) as Partial<SavedCluster>;
  if (kept.format !== FORMAT || kept.state === undefined || kept.ids === undefined)
    throw new Error(`${path} does not hold a sample cluster; give another file or remove this one`);
  return { format: FORMAT, ids: kept.ids, state: kept.state };
}

/** Writes the cluster half a second after its last change, and once more when asked to. */
export class ClusterSaver {
  readonly #path: string;
  readonly #storage: Storage;
  readonly #idsMade: () => number;
  #isDue = false;

  constructor(path: string, storage: Storage, timeline: Timeline, idsMade: () => number) {
    this.#path = path;
    this.#storage = storage;
    this.#idsMade = idsMade;
    storage.onChange(() => {
      if (this.#isDue) return;
      this.#isDue = true;
      timeline.after(SETTLE_MS, () => this.write());
    });
  }

  write(): void {
    this.#isDue = false;
    writeFileSync(`${this.#path}.new`, JSON.stringify(savedClusterOf(this.#storage, this.#idsMade())), { mode: 0o600 });
    renameSync(`${this.#path}.new`, this.#path);
  }
}
