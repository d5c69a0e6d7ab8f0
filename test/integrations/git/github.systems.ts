// Checks the client and the fake of GitHub against GitHub's OpenAPI description and GraphQL schema, which come from npm.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { fakeGithubRepositories } from "../../../demo/fakes/github-repositories/fake.ts";
import { type Json, textAt } from "../../../src/core/json/json.ts";
import { githubRepositories } from "../../../src/integrations/github-repositories/index.ts";
import { cacheRoot } from "../../cluster/build.ts";
import { given, propose } from "../../contracts/git-hosts.ts";
import { openFake } from "../../support/git-hosts.ts";
import { describedContract } from "./described.ts";
import { contractRepository } from "./fakes.ts";
import { loadGraphqlSchema } from "./graphql-schema.ts";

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
const graphqlDifferences = await loadGraphqlSchema();
// The target of the archive's redirect is on another host in reality, and GraphQL has a schema of its own.
const known = [/legacy\.zip\/ID is unknown/, /^POST \/graphql is unknown/];
const fake = fakeGithubRepositories(contractRepository());
const exchanges = await describedContract(githubRepositories, fake, description, known);

test("GitHub: the GraphQL operations and the fake's answers are as the schema says", async (t) => {
  // The contract has neither a classic rule, nor a review that is missing while the branch is behind.
  const seen = [...exchanges];
  const other = fakeGithubRepositories(contractRepository());
  const answer: typeof other.answer = (call) => {
    const given = other.answer(call);
    seen.push([call, given]);
    return call.path.endsWith("deploy/branches/main") ? { status: 200, body: { protected: true } } : given;
  };
  const { repository } = await openFake(t, githubRepositories, { ...other, answer });
  const { number } = await propose(repository, "main");
  other.repository.push("main", { "notes.txt": "two\n" });
  other.repository.protections.set("main", { needsReview: true, needsUpToDate: true });
  assert.equal(given(await repository.pullRequest(number)).blockedBy, "review");
  const operations = seen.filter(([call]) => call.path === "/graphql");
  const names = operations.map(([call]) => /\w+(?=\()/.exec(textAt(call.body as Json, "query"))?.[0]);
  assert.deepEqual([...new Set(names)].sort(), ["ClassicRule", "Dequeue", "Enqueue", "Place", "Review"]);
  assert.deepEqual((await Promise.all(operations.map(graphqlDifferences))).flat(), []);
});
