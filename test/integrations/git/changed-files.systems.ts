// Counts on a real Gitea what the bot downloads of a repository that gets one release after another.
import assert from "node:assert/strict";
import { test } from "node:test";
import { textAt } from "../../../src/core/json/json.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { gitea } from "../../../src/integrations/gitea/index.ts";
import { startCountingProxy } from "../../support/counting-proxy.ts";
import { openRepository } from "../../support/git-hosts.ts";
import { startRealGitea } from "../../support/real-gitea.ts";
import { manyServices, readTree } from "./on-disk.ts";

test("a real Gitea sends the archive once, and for each release four lists and one file", async (t) => {
  const server = await startRealGitea(t);
  const expected: Record<string, string> = { ...manyServices(100), "apps/über uns.yaml": "ü" };
  const special = { "apps/run": { content: "run", mode: "100755" }, "apps/last": { content: "run", mode: "120000" } };
  await server.createRepository("busy", { ...expected, ...special });
  Object.assign(expected, { "apps/run": "run", "apps/last": "-> run" });
  const proxy = await startCountingProxy(server.url);
  t.after(proxy.stop);
  const repository = openRepository(gitea, { ...server, url: proxy.url }, { name: "acme/busy" });
  async function fetchHead() {
    const head = await repository.head("main");
    assert.ok(head !== null && !isRefusal(head), JSON.stringify(head));
    proxy.take();
    assert.deepEqual(await repository.withTree(head.commit, async (directory) => readTree(directory)), expected);
    return proxy.take();
  }
  const first = await fetchHead();
  assert.equal(first.archives, 1);
  for (const service of [3, 50]) {
    const path = `apps/service-${service}/prod/0.yaml`;
    expected[path] = `tag: v${service}\n`;
    const sha = textAt(await server.api("GET", `/repos/acme/busy/contents/${path}`), "sha");
    await server.api("PUT", `/repos/acme/busy/contents/${path}`, { sha, content: btoa(expected[path]) });
    const later = await fetchHead();
    t.diagnostic(JSON.stringify({ first, later }));
    assert.deepEqual([later.archives, later.calls], [0, 5]);
    assert.ok(later.bytes < first.bytes / 20, `${later.bytes} of ${first.bytes} bytes`);
  }
});
