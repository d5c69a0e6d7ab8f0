// Opens the configured clusters for the duration of one CLI command.

import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { readVersion } from "../app/version.ts";
import type { Config } from "../core/config/config.ts";
import { createOwnSecrets } from "../core/secrets/own-secrets.ts";
import { systemClock } from "../core/time/system-clock.ts";
import { type OpenClusters, openClusters } from "../integrations/kubernetes/clusters.ts";
import { loadOrCreateKey } from "../store/keys.ts";
import { openLog } from "./log.ts";

export interface OpenedClusters {
  /** Their caches stay empty until `start`. */
  readonly clusters: OpenClusters;
  /** True if Secret values are tagged with the bot's own key, so that a plan's digest equals the bot's. */
  readonly hasTagKey: boolean;
}

/** Throws when a kubeconfig cannot be used. */
export async function withClusters<T>(config: Config, work: (opened: OpenedClusters) => Promise<T>): Promise<T> {
  const key = tagKey(config);
  const clusters = await openClusters({
    clusters: config.clusters,
    searchPath: process.env.PATH,
    clock: systemClock,
    random: randomBytes,
    log: openLog("error"),
    version: readVersion(),
    ownSecrets: createOwnSecrets(config, (name) => process.env[name]),
    secretTagKey: key ?? randomBytes(32),
  });
  try {
    return await work({ clusters, hasTagKey: key !== null });
  } finally {
    await clusters.close();
  }
}

/** Returns the bot's key for Secret values if its data directory has one. Creates nothing there. */
function tagKey(config: Config): Uint8Array | null {
  const name = "secret-tags.key";
  if (!existsSync(join(config.dataDirectory, "keys", name))) return null;
  return loadOrCreateKey(config.dataDirectory, name, randomBytes);
}
