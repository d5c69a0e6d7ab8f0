// Loaded into each thread of the soaked program: on SIGUSR2 it collects garbage, and writes what is alive and open to a file.
// Plain JavaScript, since stripping types would add to the memory that it reports.
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { getHeapSpaceStatistics, writeHeapSnapshot } from "node:v8";
import { isMainThread, threadId } from "node:worker_threads";

/** By name, the most that each cache has held. */
const caches = {};

/** bench/soak-caches.ts puts this call where a cache compares its size with its limit. */
globalThis.soakLimit = (name, size, limit) => {
  caches[name] = Math.max(caches[name] ?? 0, size);
  return limit;
};

/** It puts this call around a new lruCache. */
globalThis.soakMap = (name, map) => {
  const set = map.set.bind(map);
  map.set = (key, value) => {
    set(key, value);
    globalThis.soakLimit(name, map.size);
    return map;
  };
  return map;
};

function heap() {
  globalThis.gc();
  globalThis.gc();
  const { heapUsed, external } = process.memoryUsage();
  const ofCode = getHeapSpaceStatistics().filter(({ space_name: name }) => /^(code|trusted)_/.test(name));
  const codeBytes = ofCode.reduce((sum, { space_used_size: used }) => sum + used, 0);
  return { heapBytes: heapUsed + external, codeBytes };
}

const channel = new BroadcastChannel("soak");
channel.unref();
/** The threads that have this probe, by id. The one that serves health checks does not load it. */
const threadIds = new Set();
let onAnswer = () => undefined;

function askWorkers() {
  const answers = [];
  return new Promise((resolve) => {
    onAnswer = (answer) => {
      if (answers.push(answer) >= threadIds.size) resolve(answers);
    };
    channel.postMessage({ kind: "question" });
  });
}

async function writeSample() {
  const file = process.env.SOAK_SAMPLE;
  const { snapshot, shrinks } = JSON.parse(readFileSync(`${file}.options`, "utf8"));
  const kinds = {};
  for (const kind of process.getActiveResourcesInfo()) kinds[kind] = (kinds[kind] ?? 0) + 1;
  const threads = [heap(), ...(await askWorkers())];
  if (snapshot !== undefined) writeHeapSnapshot(snapshot);
  if (shrinks) globalThis.gc({ type: "major", execution: "sync", flavor: "last-resort" });
  writeFileSync(`${file}.new`, JSON.stringify({ threads, residentBytes: process.memoryUsage.rss(), kinds, caches }));
  renameSync(`${file}.new`, file);
}

if (isMainThread) {
  channel.onmessage = ({ data }) => (data.kind === "started" ? threadIds.add(data.threadId) : onAnswer(data.heap));
  process.on("worker", (worker) => {
    const id = worker.threadId;
    worker.once("exit", () => threadIds.delete(id));
  });
  process.on("SIGUSR2", writeSample);
} else {
  channel.onmessage = ({ data }) => {
    if (data.kind === "question") channel.postMessage({ kind: "answer", heap: heap() });
  };
  channel.postMessage({ kind: "started", threadId });
}
