#!/usr/bin/env node
// Entry point of the `countersign` command line; each subcommand is one file under `cli/`.
// Only this file and main.ts read the environment.
import { followParentSignals, isTooOld, runByPackagedNode } from "./cli/node-24.ts";

// Imported after the version check: on an older Node, its libraries fail before they can say why.
const run = async () => (await import("./cli/run.ts")).run(process.argv.slice(2), process.env);

followParentSignals();
// Exits explicitly: an SDK may leave a timer running if a socket was cut during shutdown.
process.exit(await (isTooOld(process.versions.node) ? runByPackagedNode(process.argv.slice(1)) : run()));
