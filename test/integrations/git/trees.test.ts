// Tests how a commit's files get onto the disk: links, paths, limits and redirects.
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { fakeGitea } from "../../../demo/fakes/gitea/fake.ts";
import { type FakeChanges, FakeRepository } from "../../../demo/fakes/system/git/fake-repository.ts";
import { archiveOf, zipOf } from "../../../demo/fakes/system/git/fake-trees.ts";
import { buildZip as packed } from "../../../src/audit/evidence/zip.ts";
import { giteaHost } from "../../../src/integrations/gitea/host.ts";
import { JsonApi } from "../../../src/integrations/https/json.ts";
import { catchRefusal } from "../../../src/integrations/system/git/calls.ts";
import { treeLimits } from "../../../src/integrations/system/git/commit-files.ts";
import { writeTree } from "../../../src/integrations/system/git/write-tree.ts";
import { refused } from "../../contracts/systems.ts";
import { goodToken, serveFake } from "../../support/serve-fake.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";

const link = (content: string) => ({ content, mode: "120000" });

async function served(t: TestContext, files: FakeChanges) {
  const git = new FakeRepository("acme/deploy", files);
  const server = await serveFake(t, fakeGitea(git));
  const beside = writeTemporaryFile(t, "beside", "private");
  const directory = join(dirname(beside), "tree");
  mkdirSync(directory);
  const write = (limits = {}, ca = server.ca) => {
    const headers = { authorization: `Bearer ${goodToken}` };
    const api = new JsonApi({ system: "Gitea", base: server.url, ca, headers, privateAddresses: true });
    const host = giteaHost({ api, name: git.name, credential: { client: async () => api } });
    const folder = { directory, reserve: async () => undefined, related: () => [] } as never;
    return catchRefusal(
      async () => void (await writeTree(host, git.get("main").id, folder, { ...treeLimits, ...limits })),
    );
  };
  return { git, server, beside, directory, write };
}

test("Guarantee (git): a link that leads out of the repository is not created", async (t) => {
  const { git, directory, beside, write } = await served(t, {
    "a/file": "one",
    "a/up": link(".."),
    ok: link("./a/file"),
  });
  git.push("main", { absolute: link(beside), parent: link("../beside"), chained: link("a/up/../beside") });
  assert.equal(await write(), undefined);
  assert.deepEqual(readdirSync(directory).sort(), ["a", "ok"]);
  assert.equal(readFileSync(join(directory, "a/up/ok"), "utf8"), "one");
});

test("Guarantee (git): a repository with a path that leads out of its folder is refused", async (t) => {
  for (const path of ["../escaped", "a/../../escaped", ".git/config", "a\\..\\..\\escaped"]) {
    // Files that the archive leaves out are fetched one by one, and must be checked too.
    for (const isArchived of [true, false]) {
      const { server, directory, write } = await served(t, { [path]: "mine" });
      if (!isArchived) server.failNext("GET", { status: 200, bytes: zipOf([]) });
      assert.match(refused(await write()), /is not allowed|is damaged/);
      assert.deepEqual(readdirSync(dirname(directory), { recursive: true }).sort(), ["beside", "tree"]);
    }
  }
});

test("Guarantee (git): the token does not follow an archive's redirect to another server", async (t) => {
  const { git, server, directory, write } = await served(t, { file: "one" });
  const other = await serveFake(t, { answer: () => ({ status: 200, bytes: archiveOf(git.get("main")) }) }, "nothing");
  server.failNext("GET", { status: 302, headers: { location: `${other.url}/archive` } });
  assert.equal(await write({}, server.ca + other.ca), undefined);
  assert.deepEqual(
    other.calls.map(({ headers }) => headers.authorization),
    [undefined],
  );
  assert.deepEqual(readdirSync(directory), ["file"]);
});

test("an archive that matches the commit costs one further call, and its files are private", async (t) => {
  const files = { "a/b/c": "1", "a/b.txt": "2", "a/b-c/run": { content: "3", mode: "100755" }, "a/l": link("b.txt") };
  const { server, directory, write } = await served(t, files);
  assert.equal(await write(), undefined);
  assert.equal(server.calls.length, 2);
  assert.deepEqual(
    ["a", "a/b-c/run"].map((path) => statSync(join(directory, path)).mode & 0o777),
    [0o700, 0o600],
  );
});

test("what an archive adds or changes does not get into the tree, and neither does a submodule", async (t) => {
  const { server, directory, write } = await served(t, {
    "a/file": "one",
    "a/module": { content: "", mode: "160000" },
  });
  const entries = ["r/a/file", "r/a/extra", "r/more/file"].map((name) => [name, Buffer.from("other")] as const);
  server.failNext("GET", { status: 200, bytes: await packed(new Map(entries)) });
  assert.equal(await write(), undefined);
  assert.deepEqual(readdirSync(directory, { recursive: true }), ["a", "a/file"]);
  assert.equal(readFileSync(join(directory, "a/file"), "utf8"), "one");
});

test("a repository over a limit is refused before anything is written", async (t) => {
  const { server, directory, write } = await served(t, { a: "12345", b: "12345", ".gitattributes": "a export-ignore" });
  assert.match(refused(await write({ files: 2 })), /more than 2 files/);
  assert.match(refused(await write({ bytes: 24 })), /more than 24 bytes/);
  assert.match(refused(await write({ fileBytes: 4 })), /a file has more than 4 bytes/);
  assert.match(refused(await write({ calls: 1 })), /leave too many files out/);
  assert.match(refused(await write({ ms: 0 })), /takes more than 0 s/);
  const understated = await packed(new Map([["r/a", Buffer.alloc(100_000)]]));
  understated.writeUInt32LE(10, understated.lastIndexOf("PK\x01\x02") + 24);
  for (const bytes of [understated, Buffer.from("no archive")]) {
    server.failNext("GET", { status: 200, bytes });
    assert.match(refused(await write()), /its archive is damaged/);
  }
  assert.deepEqual(readdirSync(directory), []);
});
