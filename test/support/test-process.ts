// One test process: runs the given test files one after another, each as a suite.
// Files share a process so that the program is loaded once. This is no `--import`, which each thread of each bot would load again.
// To run files in one process in a given order: node test/support/test-process.ts FILE...
import "./refusal-words.ts";
import "./property-seed.ts";
import "./running-timeouts.ts";
import "./idle-connections.ts";
import tls from "node:tls";
import { inspect } from "node:util";
import { claimFile, cpuSeconds, recordCpu } from "../runner/claims.ts";
import { runSuite } from "./run-suite.ts";

/** Set by the runner, which gives the same files to several processes. */
const claims = process.env.TEST_CLAIMS;

// Each call to a fake system has its own handshake. The post-quantum key exchange is a third of its cost.
tls.DEFAULT_ECDH_CURVE = "X25519:P-256";

let current = "";
for (const event of ["uncaughtException", "unhandledRejection"])
  process.on(event, (error: unknown) => {
    process.exitCode = 1;
    process.stdout.write(`✖ failing tests: ${event} during ${current}\n${inspect(error)}\n`);
  });

for (const file of process.argv.slice(2)) {
  if (claims !== undefined && !claimFile(claims, file)) continue;
  const cpuBefore = cpuSeconds();
  current = file;
  await runSuite(file);
  if (claims !== undefined) recordCpu(claims, file, cpuSeconds() - cpuBefore);
}

// A failed test can leave a timer or a server behind, which would keep this process alive for ever.
setTimeout(() => {
  process.stdout.write(`✖ failing tests: still running after the last file: ${process.getActiveResourcesInfo()}\n`);
  process.exit(1);
}, 120_000).unref();
