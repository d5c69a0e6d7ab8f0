// Tests installing the program from a package and from a git URL, a rollback by each, and the start in a fresh clone.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { readCommit, readVersion } from "../../src/app/version.ts";
import { installedPackage, plainEnv } from "../support/installed.ts";
import { approve, cardOf } from "./approving.ts";
import { openChromium } from "./chromium.ts";
import { startDemoProcess } from "./demo-process.ts";
import { freshClone } from "./fresh-clone.ts";
import { SlackPage } from "./slack-page.ts";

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

async function startDemo(t: TestContext, directory: string, command: readonly [string, ...string[]]) {
  const [program, ...args] = command;
  const demo = await startDemoProcess({
    command: program,
    args: [...args, "--port", "0"],
    directory,
    env,
    withinMs: 60_000,
  });
  t.after(() => demo.stop());
  return demo;
}

async function servesItsPage(t: TestContext, directory: string, command: readonly [string, ...string[]]) {
  const demo = await startDemo(t, directory, command);
  const page = await fetch(demo.pageUrl);
  assert.match(await page.text(), /<title>/);
  await demo.stop();
  // npx ends by the signal itself, whatever the program does.
  assert.match(demo.output(), /\nStopped\./);
}

async function installsAndRollsBack(t: TestContext, ...args: readonly string[]): Promise<void> {
  const head = (await run("git", ["rev-parse", "HEAD"], { cwd: repository })).stdout.trim();
  const folder = emptyFolder(t);
  await run("npm", ["install", "--no-audit", "--no-fund", ...args], { cwd: folder, env });
  const installed = readdirSync(join(folder, "node_modules")).filter((name) => !/^(\.|node-)/.test(name));
  assert.deepEqual(installed, ["countersign"], "the libraries were only needed to build it");
  assert.ok(!existsSync(join(folder, "node_modules/countersign/node_modules")));
  assert.equal(await commitOf(folder), head);

  const demo = await startDemo(t, folder, ["npx", "--no-install", "countersign", "demo"]);
  await using browser = await openChromium();
  const slackPage = new SlackPage(await browser.newPage(), { folder, prefix: "installed" });
  await slackPage.open(demo.pageUrl, "ana");
  await slackPage.closeGreeting();
  await slackPage.openChannel("payments");
  await slackPage.type("/ops rollback checkout because checkout fails since 42");
  const answer = await slackPage.message("to approve the rollback of checkout").textContent();
  const request = /r-[a-z0-9]{7}/.exec(answer ?? "")?.[0] ?? assert.fail("the answer names no request");
  for (const name of ["ben", "finn"] as const) {
    await slackPage.be(name);
    await slackPage.openChannel("platform-approvals");
    await approve(slackPage, request);
  }
  await cardOf(slackPage, request).getByText("Done and verified").waitFor({ timeout: 30_000 });
  await demo.stop();
}

test("a package that was built here serves the demo where it is installed, and an older Node is told why not", {
  timeout,
}, async (t) => {
  const { folder } = await installedPackage();
  assert.equal(await commitOf(folder), readCommit());
  await servesItsPage(t, folder, ["npx", "--no-install", "countersign", "demo"]);

  const older = emptyFolder(t);
  await run("npm", ["install", "--no-audit", "--no-fund", `node-${process.platform}-${process.arch}@24.18.1`], {
    cwd: older,
    env,
  });
  const node24 = join(older, "node_modules", ".bin", "node");
  await assert.rejects(run(node24, [join(folder, "node_modules", ".bin", "countersign"), "start"], { env }), {
    code: 1,
    stderr: /^Countersign needs Node 26 or newer, and this is 24\.18\.1/,
  });
});

test("a git URL rolls back where it is installed", { timeout }, (t) =>
  installsAndRollsBack(t, "--allow-git=all", `git+${pathToFileURL(repository).href}`),
);

test("a fresh clone serves the demo after npm ci, and what npm pack makes of it rolls back", { timeout }, async (t) => {
  const { directory: cwd, remove } = await freshClone();
  t.after(remove);
  assert.ok(!existsSync(join(cwd, "dist")), "npm ci builds nothing");
  await servesItsPage(t, cwd, ["npm", "run", "demo", "--"]);
  const packed = emptyFolder(t);
  await run("npm", ["pack", "--pack-destination", packed], { cwd, env });
  assert.equal((await run("git", ["status", "--porcelain"], { cwd, env })).stdout, "");
  remove();
  await installsAndRollsBack(t, join(packed, `countersign-${readVersion()}.tgz`));
});
