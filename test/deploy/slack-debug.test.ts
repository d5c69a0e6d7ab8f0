// Tests that the built Slack client sends and reads a call without serializing it for the debug log.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { bundle } from "../../deploy/bundle.ts";

test("the built Slack client keeps requests and responses out of its debug lines", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "countersign-bundle-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  await bundle([{ in: "node_modules/@slack/web-api/dist/index.js", out: "src/client" }], folder);
  const { WebClient } = (await import(join(folder, "src/client.js"))).default;
  const lines = [];
  const client = new WebClient("xoxb-test", {
    logger: { debug: (line) => lines.push(line) },
    fetch: async (_url, { body }) => Response.json({ ok: true, body }),
  });
  assert.equal((await client.apiCall("api.test", { text: "marker" })).body, "text=marker");
  assert.match(lines.join(), /api\.test/);
  assert.doesNotMatch(lines.join(), /marker|User-Agent/);
});
