// Checks the client and the fake of GitHub against GitHub's OpenAPI description, which comes from npm.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { fakeGithubRepositories } from "../../../demo/fakes/github-repositories/fake.ts";
import type { Json } from "../../../src/core/json/json.ts";
import { githubRepositories } from "../../../src/integrations/github-repositories/index.ts";
import { cacheRoot } from "../../cluster/build.ts";
import { describedContract } from "./described.ts";
import { contractRepository } from "./fakes.ts";

const version = "24.0.0";
const file = join(cacheRoot(process.env), `github-openapi-${version}.json`);

if (!existsSync(file)) {
  await mkdir(cacheRoot(process.env), { recursive: true });
  const cwd = await mkdtemp(`${file}-`);
  const inside = "package/generated/api.github.com.json";
  try {
    await promisify(execFile)("npm", ["pack", "--silent", "--ignore-scripts", `@octokit/openapi@${version}`], { cwd });
    await promisify(execFile)("tar", ["-xzf", `octokit-openapi-${version}.tgz`, "--occurrence", inside], { cwd });
    await rename(join(cwd, inside), file);
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

const description = JSON.parse(await readFile(file, "utf8")) as Json;
// The target of the archive's redirect, which is on another host in reality.
const known = [/legacy\.zip\/ID is unknown/];
await describedContract(githubRepositories, fakeGithubRepositories(contractRepository()), description, known);
