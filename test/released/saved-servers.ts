// Serves what a release's configuration names beside the demo's systems: the plugin `flags` and the database `ledger`.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { serveFake } from "../../src/plugin-kit/serve.ts";
import type { Fake, FakeCall } from "../../src/plugin-kit/types.ts";
import { redirectPorts } from "./redirect-ports.ts";
import type { Release } from "./releases.ts";

const savedPorts = { flags: 4430, ledger: 4432 } as const;

interface Flag {
  readonly name: string;
  readonly enabled: boolean;
}

export interface SavedServers {
  /** What the server of `flags` was sent, without the reads. */
  readonly flagWrites: readonly FakeCall[];
  readonly ledgerPort: number;
  stop(): void;
}

export interface SavedServersOptions {
  /** The plugin's sources are unpacked below it. */
  readonly directory: string;
  readonly ledgerPort: number;
}

export const hasPlugin = ({ directory }: Release): boolean => existsSync(join(directory, "plugin.tar.gz"));

/** Returns the folder with the sources that the release's `countersign plugin new` wrote. */
export function unpackPlugin(release: Release, directory: string): string {
  const folder = join(directory, "plugin");
  mkdirSync(folder);
  execFileSync("tar", ["-xzf", join(release.directory, "plugin.tar.gz"), "-C", folder]);
  return folder;
}

/** Releases before 0.3.0 name neither server, so nothing is started for them. */
export async function startSavedServers(release: Release, options: SavedServersOptions): Promise<SavedServers> {
  const { directory, ledgerPort } = options;
  const flagWrites: FakeCall[] = [];
  if (!hasPlugin(release)) return { flagWrites, ledgerPort, stop: () => undefined };

  const fake = await loadFake(unpackPlugin(release, directory));
  const recording: Fake = (call) => {
    if (call.method !== "GET") flagWrites.push(call);
    return fake(call);
  };
  const server = await serveFake(recording, assert.ifError);

  const endRedirection = redirectPorts(
    new Map([
      [savedPorts.flags, Number(new URL(server.url).port)],
      [savedPorts.ledger, ledgerPort],
    ]),
  );
  const stop = (): void => {
    endRedirection();
    server.stop();
  };
  return { flagWrites, ledgerPort, stop };
}

/** The plugin's own fake, with the flags as they stood when the demo stopped. */
async function loadFake(folder: string): Promise<Fake> {
  const { createFake } = await import(pathToFileURL(join(folder, "fake.ts")).href);
  const fake: Fake = createFake();

  // It has no call that adds a flag, but it answers with its own list.
  const listed = await fake({ method: "GET", path: "/flags", segments: ["flags"], query: {}, headers: {}, body: null });
  const flags = listed.body as unknown as Flag[];
  flags.splice(1, 1, { name: "new-cart", enabled: true }, { name: "fast-search", enabled: false });
  return fake;
}
