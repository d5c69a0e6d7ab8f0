// Serves what a release's demo names beside its own systems: the plugin `flags`, the database `ledger` and the pager.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { serveFake } from "../../src/plugin-kit/serve.ts";
import type { Fake, FakeCall } from "../../src/plugin-kit/types.ts";
import { startPager } from "../support/pager.ts";
import { redirectPorts } from "./redirect-ports.ts";
import type { Release } from "./releases.ts";

const savedPorts = { pager: 4423, flags: 4430, ledger: 4432 } as const;

interface Flag {
  readonly name: string;
  readonly enabled: boolean;
}

export interface SavedServers {
  /** What the server of `flags` was sent, without the reads. */
  readonly flagWrites: readonly FakeCall[];
  /** The state of each job of `flags`, by its path. */
  readonly flagJobs: Map<string, string>;
  readonly ledgerPort: number;
  readonly pagerCalls: readonly unknown[];
  stop(): Promise<void>;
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

/** Releases before 0.3.0 name none of them, so nothing is started for them. */
export async function startSavedServers(release: Release, options: SavedServersOptions): Promise<SavedServers> {
  const { directory, ledgerPort } = options;
  const flagWrites: FakeCall[] = [];
  const flagJobs = new Map([["/jobs/7", "running"]]);
  if (!hasPlugin(release)) return { flagWrites, flagJobs, ledgerPort, pagerCalls: [], stop: async () => undefined };

  const fake = await loadFake(unpackPlugin(release, directory));
  const recording: Fake = (call) => {
    if (call.method !== "GET") flagWrites.push(call);
    const state = flagJobs.get(call.path);
    return state === undefined ? fake(call) : { status: 200, body: { state } };
  };
  const server = await serveFake(recording, assert.ifError);
  const ends: (() => Promise<void>)[] = [];
  const pager = await startPager({ after: (end) => void ends.push(end) });

  const endRedirection = redirectPorts(
    new Map([
      [savedPorts.pager, Number(new URL(pager.url).port)],
      [savedPorts.flags, Number(new URL(server.url).port)],
      [savedPorts.ledger, ledgerPort],
    ]),
  );
  const stop = async (): Promise<void> => {
    endRedirection();
    server.stop();
    for (const end of ends) await end();
  };
  return { flagWrites, flagJobs, ledgerPort, pagerCalls: pager.calls, stop };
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
