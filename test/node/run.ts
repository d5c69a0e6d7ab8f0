// The program behind `npm run test:node`. Each file test/**/*.node.ts gets a new cluster with one real node.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { relative } from "node:path";
import { parseArgs } from "node:util";
import { readArguments } from "../runner/arguments.ts";
import { filesOfShard, parseShard, shardUsage } from "../runner/shard.ts";
import { findTierFiles } from "../runner/tiers.ts";
import { buildProduct } from "./product.ts";
import { installPrograms } from "./programs.ts";
import { checkMachine, startSandbox } from "./sandbox.ts";

const usage = `npm run test:node [-- FILE...]   every file test/**/*.node.ts, or only the given ones
npm run test:node -- --serve [FILE...]   keeps a node, with what these files need, until Ctrl-C
${shardUsage}`;

/** These install the product. It is built before the sandbox starts, where no registry can be reached. */
const isInstall = (file: string): boolean => file.startsWith("test/node/installed/");
/** It starts sandboxes itself. */
const outside = "test/node/sandbox.node.ts";

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

const options = { serve: { type: "boolean" }, help: { type: "boolean" }, shard: { type: "string" } } as const;
const { values, positionals } = parseArgs({ options, allowPositionals: true });
if (values.help) {
  console.log(usage);
  process.exit(0);
}
const all = findTierFiles("node");
const named = positionals.length === 0 && !values.serve ? all : positionals.map((file) => relative(".", file));
for (const file of named) if (!all.includes(file)) refuse(`${file} is not among the files test/**/*.node.ts.`);
const files = readArguments(() => filesOfShard(named, parseShard(values.shard)), usage);
const obstacle = checkMachine();
if (obstacle !== null) refuse(obstacle);

const programs = await installPrograms();
const product = files.some(isInstall) ? await buildProduct() : {};
if (values.serve) process.exit((await once(startSandbox(programs, [], product).child, "exit"))[0]);
const failed = [];
for (const file of files) {
  const args = ["--test", "--test-reporter=spec", "--test-timeout=1200000", file];
  const child =
    file === outside
      ? spawn(process.execPath, args, { stdio: "inherit" })
      : startSandbox(programs, ["node", ...args], product).child;
  if ((await once(child, "exit"))[0] !== 0) failed.push(file);
}
console.log(`${failed.length === 0 ? "PASSED" : `FAILED: ${failed.join(", ")}`}; ${process.uptime().toFixed(0)} s`);
process.exit(failed.length === 0 ? 0 : 1);
