// Tests installing the program from a built package and from a git URL, and starting it in a fresh clone.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { readCommit } from "../../src/app/version.ts";
import { installedPackage, plainEnv } from "../support/installed.ts";
import { startDemoProcess } from "./demo-process.ts";
import { freshClone } from "./fresh-clone.ts";

const run = promisify(execFile);
const repository = fileURLToPath(new URL("../..", import.meta.url));
const env = plainEnv(process.env);
/** From git and in a clone, npm installs several hundred packages. */
const timeout = 900_000;

function emptyFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), "countersign-installed-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** What the program that is installed in the folder says of itself. */
async function commitOf(folder: string): Promise<string> {
  return (await run("npx", ["--no-install", "countersign", "version", "--commit"], { cwd: folder, env })).stdout.trim();
}

async function servesItsPage(t: TestContext, directory: string, command: readonly [string, ...string[]]) {
  const [program, ...args] = command;
  const demo = await startDemoProcess({
    command: program,
    args: [...args, "--port", "0"],
    directory,
    env,
    withinMs: 60_000,
  });
  t.after(() => demo.stop());
  const page = await fetch(demo.pageUrl);
  assert.match(await page.text(), /<title>/);
  await demo.stop();
  // npx ends by the signal itself, whatever the program does.
  assert.match(demo.output(), /\nStopped\./);
}

test("a package that was built here serves the demo where it is installed, by an older Node too", {
  timeout,
}, async (t) => {
  const { folder } = await installedPackage();
  assert.equal(await commitOf(folder), readCommit());
  await servesItsPage(t, folder, ["npx", "--no-install", "countersign", "demo"]);

  const older = emptyFolder(t);
  await run("npm", ["install", "--no-audit", "--no-fund", `node-${process.platform}-${process.arch}@20.19.6`], {
    cwd: older,
    env,
  });
  const node20 = join(older, "node_modules", ".bin", "node");
  await servesItsPage(t, folder, [node20, join(folder, "node_modules", ".bin", "countersign"), "demo"]);
  // Without the packages beside it there is no newer Node to hand over to.
  const alone = emptyFolder(t);
  cpSync(join(folder, "node_modules", "countersign"), alone, { recursive: true });
  await assert.rejects(run(node20, [join(alone, "dist", "src", "cli.js"), "start"], { env }), {
    code: 1,
    stderr: /^Countersign needs Node 24, this is 20\.19\.6.*\nInstall Node 24/,
  });
});

test("a git URL serves the demo where it is installed", { timeout }, async (t) => {
  const folder = emptyFolder(t);
  const url = `git+${pathToFileURL(repository).href}`;
  await run("npm", ["install", "--no-audit", "--no-fund", "--allow-git=all", url], { cwd: folder, env });
  assert.ok(!existsSync(join(folder, "node_modules", "yaml")), "the libraries were only needed to build it");
  assert.equal(await commitOf(folder), (await run("git", ["rev-parse", "HEAD"], { cwd: repository })).stdout.trim());
  await servesItsPage(t, folder, ["npx", "--no-install", "countersign", "demo"]);
});

test("a fresh clone serves the demo after the README's two commands", { timeout }, async (t) => {
  const clone = await freshClone();
  t.after(() => clone.remove());
  await servesItsPage(t, clone.directory, ["npm", "run", "demo", "--"]);
});
