// Caches one row for each GitOps app, kept current by a watch that starts on first use.

import type { RandomBytes } from "../../core/ids.ts";
import { textAt } from "../../core/json/json.ts";
import { type AppRow, maxApps } from "../../core/kube/gitops-app.ts";
import { collectionPath, type Kind } from "../../core/kube/kube.ts";
import { appRow } from "../../kubernetes/gitops/app-row.ts";
import { BackOff } from "./back-off.ts";
import { type ReflectorParts, reflect, type Sink } from "./reflector.ts";

/** The minimum time before a watch that was refused or broke is started again. */
const retryAfterMs = 60_000;

type Parts = Pick<ReflectorParts, "api" | "clock" | "log"> & { readonly random: RandomBytes };

interface WatchedApps {
  readonly rows: Map<string, AppRow>;
  readonly stop: AbortController;
  readonly startedAt: number;
  isLive: boolean;
}

export class AppCache {
  readonly #parts: Parts;
  readonly #watched = new Map<string, WatchedApps>();
  readonly #closing = new AbortController();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Returns null unless the watch is open. */
  rows(kind: Kind): readonly AppRow[] | null {
    const path = collectionPath(kind, null);
    const watched = this.#watched.get(path);
    if (watched?.stop.signal.aborted === false) return watched.isLive ? [...watched.rows.values()] : null;
    if (watched === undefined || this.#parts.clock.now() - watched.startedAt >= retryAfterMs) this.#start(kind, path);
    return null;
  }

  close(): void {
    this.#closing.abort();
  }

  #start({ kind }: Kind, path: string): void {
    const { api, clock, log, random } = this.#parts;
    const watched: WatchedApps = {
      rows: new Map(),
      stop: new AbortController(),
      startedAt: clock.now(),
      isLive: false,
    };
    this.#watched.set(path, watched);
    const { rows, stop } = watched;
    const drop = () => stop.abort();
    const sink: Sink = {
      listing: () => rows.clear(),
      listed: () => undefined,
      put(app) {
        // Cloning frees the long messages from which the row's texts were sliced.
        rows.set(textAt(app, "metadata", "uid"), structuredClone(appRow({ ...app, kind })));
        if (rows.size > maxApps) drop();
      },
      remove: (app) => void rows.delete(textAt(app, "metadata", "uid")),
      heard(isLive) {
        watched.isLive = isLive;
        if (!isLive) drop();
      },
      forbidden: drop,
    };
    const backOff = new BackOff(api.timing, random);
    void reflect(
      { api, clock, log, backOff, path, sink, mayBeForbidden: true },
      AbortSignal.any([stop.signal, this.#closing.signal]),
    )
      .catch((error: unknown) => log.warn("cluster watch broken", { cluster: api.cluster, path, says: String(error) }))
      .finally(() => {
        drop();
        rows.clear();
      });
  }
}
