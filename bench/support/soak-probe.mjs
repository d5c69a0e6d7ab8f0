// Loaded into the soaked program: on SIGUSR2 it collects garbage, and writes what is alive and open to a file.
// Plain JavaScript, since stripping types would add to the memory that it reports.
import { renameSync, writeFileSync } from "node:fs";
import { getHeapSpaceStatistics } from "node:v8";
import { isMainThread } from "node:worker_threads";

function sample() {
  globalThis.gc();
  globalThis.gc();
  const { heapUsed, external, arrayBuffers, rss } = process.memoryUsage();
  const ofCode = getHeapSpaceStatistics().filter(({ space_name: name }) => /^(code|trusted)_/.test(name));
  const kinds = {};
  for (const kind of process.getActiveResourcesInfo()) kinds[kind] = (kinds[kind] ?? 0) + 1;
  const codeBytes = ofCode.reduce((sum, { space_used_size: used }) => sum + used, 0);
  return { heapBytes: heapUsed + external + arrayBuffers, residentBytes: rss, codeBytes, kinds };
}

if (isMainThread)
  process.on("SIGUSR2", () => {
    const file = process.env.SOAK_SAMPLE;
    writeFileSync(`${file}.new`, JSON.stringify(sample()));
    renameSync(`${file}.new`, file);
  });
