// Tests how the installed program starts: its heap, what it loads, its compile cache, and a late file that is missing.
import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type TestContext, test } from "node:test";
import { installedPackage } from "../support/installed.ts";
import { startTestEnv } from "../support/test-env.ts";

const { root, cli } = await installedPackage();

/** Of the code that the main thread reads until it listens, with one cluster, SQLite and no outside system. */
const maxBytes = 10_500_000;

/** At SIGUSR2 it prints the heap limits of the process and of a thread that asks for 64 MB, and what was read of the program. */
const probe = `
  import { statSync } from "node:fs";
  import { createRequire, registerHooks } from "node:module";
  import { getHeapStatistics } from "node:v8";
  import { Worker } from "node:worker_threads";
  let bytes = 0;
  let lookups = 0;
  registerHooks({
    resolve(specifier, context, next) {
      if (specifier.startsWith("./chunk-")) lookups += 1;
      return next(specifier, context);
    },
    load(url, context, next) {
      if (url.startsWith("file:")) bytes += statSync(new URL(url)).size;
      return next(url, context);
    },
  });
  process.on("SIGUSR2", () => {
    const tell = "require('worker_threads').parentPort.postMessage(require('v8').getHeapStatistics().heap_size_limit)";
    const resourceLimits = { maxOldGenerationSizeMb: 64, maxYoungGenerationSizeMb: 8 };
    new Worker(tell, { eval: true, execArgv: [], resourceLimits }).on("message", (thread) => {
      const late = Object.keys(createRequire("/").cache).map((file) => file.replace(/^.*[/]|[.]cjs$/g, ""));
      const { pid, execArgv, moduleLoadList } = process;
      const own = moduleLoadList.filter((name) => name.includes("undici"));
      console.log(JSON.stringify({ env: process.env, pid, execArgv, late, own, bytes, lookups, thread, main: getHeapStatistics().heap_size_limit }));
    });
  });`;

test("start sizes its heap in the same process, leaves threads their limits, and reads only what it needs", async (t) => {
  const { configFile, slack } = await startTestEnv(t);
  const secrets = { SLACK_BOT_TOKEN: slack.botToken, SLACK_APP_TOKEN: slack.appToken, SLACK_API_URL: slack.apiUrl };
  const preload = ["--import", `data:text/javascript,${encodeURIComponent(probe)}`];
  const child = spawn(process.execPath, [...preload, cli, "start", "--config", configFile], {
    env: { ...secrets, NODE_OPTIONS: "--max-old-space-size=300", MALLOC_MMAP_THRESHOLD_: "500000" },
  });
  t.after(() => void child.kill("SIGKILL"));
  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    log += text;
    if (text.includes("countersign is listening")) child.kill("SIGUSR2");
  });
  const closed = once(child, "close");
  const [printed] = await Promise.race([once(child.stdout, "data"), closed.then(() => assert.fail(log))]);
  const { env, pid, execArgv, late, own, bytes, lookups, thread, main } = JSON.parse(String(printed));
  assert.equal(pid, child.pid);
  assert.deepEqual([env.MALLOC_TRIM_THRESHOLD_, env.MALLOC_MMAP_THRESHOLD_], ["1048576", "500000"]);
  const semiMb = Number(/^--max-semi-space-size=(\d+)$/.exec(execArgv[0])?.[1]);
  assert.equal(main / 2 ** 20, 300 + 3 * semiMb);
  assert.ok(thread / 2 ** 20 < 100, `a thread may take ${thread} bytes`);
  assert.ok(late.includes("section-policy"));
  const unneeded = late.filter((name: string) => !name.startsWith("section-") || name === "section-prometheus");
  assert.deepEqual([...unneeded, ...own], []);
  t.diagnostic(`The start read ${bytes} bytes of code.`);
  assert.ok(bytes > maxBytes / 2 && bytes <= maxBytes, `The start read ${bytes} bytes of code. Load more of it late.`);
  assert.ok(lookups < 1_000, `Node looked for a chunk ${lookups} times.`);
  child.kill("SIGTERM");
  assert.deepEqual(await closed, [0, null]);
});

test("in HTTP mode, a bot without pages loads the router only when another path than Slack's is asked for", async (t) => {
  const { configFile, slack } = await startTestEnv(t);
  const env = {
    SLACK_BOT_TOKEN: slack.botToken,
    SLACK_SIGNING_SECRET: slack.signingSecret,
    SLACK_API_URL: slack.apiUrl,
  };
  const preload = ["--import", `data:text/javascript,${encodeURIComponent(probe)}`];
  const child = spawn(process.execPath, [...preload, cli, "start", "--config", configFile], { env });
  t.after(() => void child.kill("SIGKILL"));
  const listening = Promise.withResolvers<number>();
  child.once("close", () => listening.reject(new Error("the bot ended")));
  createInterface(child.stderr).on("line", (line) => {
    if (line.includes("countersign is listening")) listening.resolve(JSON.parse(line).port);
  });
  const port = await listening.promise;

  child.kill("SIGUSR2");
  assert.deepEqual(JSON.parse(String(await once(child.stdout, "data"))).own, []);
  assert.equal(await (await fetch(`http://127.0.0.1:${port}/`)).text(), "Countersign is running.\n");
});

function copyOfProgram(t: TestContext): string {
  const copy = mkdtempSync(join(tmpdir(), "countersign-copy-"));
  t.after(() => rmSync(copy, { recursive: true, force: true }));
  for (const part of ["dist/src", "package.json"]) cpSync(join(root, part), join(copy, part), { recursive: true });
  return copy;
}

test("a configuration whose validator can't be read is not accepted", (t) => {
  const copy = copyOfProgram(t);
  const check = [join(copy, "dist/src/cli.js"), "policy", "check", join(root, "countersign.example.yaml")];
  assert.equal(spawnSync(process.execPath, check).status, 0);
  rmSync(join(copy, "dist/src/late/section-policy.cjs"));
  const { status, stderr } = spawnSync(process.execPath, check, { encoding: "utf8" });
  assert.equal(status, 1);
  assert.match(stderr, /section-policy\.cjs/);
});

test("the image's compile cache is accepted in another folder, and with another heap", (t) => {
  const copy = copyOfProgram(t);
  execFileSync(process.execPath, ["deploy/image-cache.ts", join(copy, "dist")]);
  renameSync(join(copy, "dist"), join(copy, "app"));
  const env = { NODE_COMPILE_CACHE_PORTABLE: "1", NODE_DEBUG_NATIVE: "COMPILE_CACHE" };
  const start = ["--max-old-space-size=300", join(copy, "app/src/cli.js"), "start", "--config", "none.yaml"];
  const { stderr } = spawnSync(process.execPath, start, { env, encoding: "utf8" });
  assert.match(stderr, /was accepted/);
  assert.doesNotMatch(stderr, /was rejected|was not initialized/);
});
