#!/usr/bin/env node
// Entry point of the `countersign` command line; each subcommand is one file under `cli/`.
import nodeModule from "node:module";
import { fileURLToPath } from "node:url";
import { clearHeapFlags, findHeapUser, missingHeapFlags, restartWithHeapFlags } from "./cli/heap.ts";
import { followParentSignals, isTooOld, outdatedNodeWarning, runWithPackagedNode } from "./cli/node-24.ts";

const heapUser = import.meta.url.endsWith(".js") ? findHeapUser(process.argv.slice(2)) : null;

async function run(): Promise<number> {
  if (heapUser !== null) {
    restartWithHeapFlags(process.env, heapUser);
    await clearHeapFlags();
  }
  const warning = outdatedNodeWarning(process.versions.node);
  if (warning !== null) process.stderr.write(`${warning}\n`);
  if (heapUser === "bot") {
    // This is safe, since whoever can write there can change the program too. If it is read-only, there is no cache.
    nodeModule.enableCompileCache(fileURLToPath(new URL("../compile-cache", import.meta.url)));
  }
  // Imported after the version check: on an older Node, its libraries fail before they can say why.
  return (await import("./cli/run.ts")).run(process.argv.slice(2), process.env);
}

const runWithNewerNode = () =>
  runWithPackagedNode([...(heapUser ? missingHeapFlags(process.env, heapUser) : []), ...process.argv.slice(1)]);

followParentSignals();
// Exits explicitly: an SDK may leave a timer running if a socket was cut during shutdown.
process.exit(await (isTooOld(process.versions.node) ? runWithNewerNode() : run()));
