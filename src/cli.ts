#!/usr/bin/env node
// Entry point of the `countersign` command line; each subcommand is one file under `cli/`.
import nodeModule from "node:module";
import { fileURLToPath } from "node:url";
import { clearHeapFlags, findHeapUser, restartWithHeapFlags } from "./cli/heap.ts";
import { checkNodeVersion } from "./cli/node-version.ts";

const isBuilt = import.meta.url.endsWith(".js");
const heapUser = isBuilt ? findHeapUser(process.argv.slice(2)) : null;

async function run(): Promise<number> {
  const tooOld = checkNodeVersion(process.versions.node);
  if (tooOld !== null) {
    process.stderr.write(`${tooOld}\n`);
    return 1;
  }

  if (heapUser !== null) {
    restartWithHeapFlags(process.env, heapUser);
    await clearHeapFlags();
  }
  if (heapUser === "bot" || (isBuilt && process.argv[2] === "ops")) {
    // This is safe, since whoever can write there can change the program too. If it is read-only, there is no cache.
    nodeModule.enableCompileCache(fileURLToPath(new URL("../compile-cache", import.meta.url)));
  }
  // Imported after the version check: on an older Node, its libraries fail before they can say why.
  return (await import("./cli/run.ts")).run(process.argv.slice(2), process.env);
}

// Exits explicitly: an SDK may leave a timer running if a socket was cut during shutdown.
process.exit(await run());
