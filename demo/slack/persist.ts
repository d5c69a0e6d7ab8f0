// Saves the workspace to one JSON file between runs.
// The file is replaced atomically, so a crash leaves the old or the new one.
import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";
import type { Hub } from "./hub.ts";
import type { Snapshot } from "./state.ts";

/** Undefined when there is no file yet; throws when it is not a workspace of ours. */
export function loadSnapshot(path: string): Snapshot | undefined {
  if (!existsSync(path)) return undefined;
  const parsed: unknown = JSON.parse(readFileSync(path, "utf8"));
  if (!isSnapshot(parsed)) throw new Error(`${path} is not a saved local Slack; remove it to start afresh`);
  return parsed;
}

function isSnapshot(value: unknown): value is Snapshot {
  return typeof value === "object" && value !== null && "version" in value && value.version === 1;
}

function saveSnapshot(path: string, snapshot: Snapshot): void {
  mkdirSync(dirname(path), { recursive: true });
  const next = `${path}.next`;
  const file = openSync(next, "w", 0o600);
  writeFileSync(file, JSON.stringify(snapshot));
  fsyncSync(file);
  closeSync(file);
  renameSync(next, path);
}

const GATHER_MS = 200;
/** A save writes the whole workspace. So that a large one does not slow the demo, the next waits this many times as long as it took. */
const PAUSE_FACTOR = 50;

/** Saves shortly after changes, several together; the returned function saves what is left and stops. */
export function keepSaved(path: string, hub: Hub, snapshot: () => Snapshot): () => void {
  let timer: NodeJS.Timeout | undefined;
  let pauseMs = GATHER_MS;
  const save = () => {
    timer = undefined;
    const began = performance.now();
    saveSnapshot(path, snapshot());
    pauseMs = Math.min(Math.max(GATHER_MS, PAUSE_FACTOR * (performance.now() - began)), 5_000);
  };
  const stop = hub.listen((change) => {
    if (change.kind === "log" || change.kind === "app") return;
    timer ??= setTimeout(save, pauseMs).unref();
  });
  return () => {
    stop();
    clearTimeout(timer);
    save();
  };
}
