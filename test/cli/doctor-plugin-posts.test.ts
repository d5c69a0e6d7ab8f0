// Tests that doctor warns of the POSTs by which a plugin reads, unless its accepted entry lists them.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { checkAcceptedPlugins } from "../../src/cli/doctor/plugins.ts";
import { configWith } from "../app/plugins/config.ts";
import { temporaryDirectory, temporaryStore } from "../store/samples.ts";
import { lampsPlugin } from "../support/lamps-plugin.ts";

/** The plugin has no health function, so no server is called. */
async function problemsWith(t: TestContext, readOnlyPosts: readonly string[]): Promise<string> {
  const directory = temporaryDirectory(t);
  const { entry, source } = lampsPlugin();
  const code = source.replace("apiVersion: 1", 'apiVersion: 2, readOnlyPosts: ["/search", "/count"]');
  writeFileSync(join(directory, entry.file), code);

  const plugins = [{ ...entry, sha256: hash("sha256", code), readOnlyPosts }];
  const store = await temporaryStore(t, { directory });
  await store.transact((tx) => tx.settings.set("policy", { source: { plugins } }));

  const config = { ...configWith({ plugins }, join(directory, "countersign.yaml")), dataDirectory: directory };
  const findings = await checkAcceptedPlugins({ config, database: null, secrets: {} });
  return findings.flatMap(({ level, saw }) => (level === "ok" ? [] : saw)).join("\n");
}

test("doctor names only the paths that the entry does not list", async (t) => {
  assert.match(await problemsWith(t, ["/search"]), /^Its code reads by a POST to \/count, which its entry does not/);
  assert.equal(await problemsWith(t, ["/search", "/count"]), "");
});
