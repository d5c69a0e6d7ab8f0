// Checks docs/integrations/tested-against.md against the pinned versions, the test tiers and what CI runs.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { test } from "node:test";
import { shortRun } from "../ci/short-run.ts";
import { components, pinned } from "../cluster/components.ts";

const read = (file: string) => readFileSync(file, "utf8");
const page = read("docs/integrations/tested-against.md");
const rows = page
  .split("\n")
  .filter((line) => line.startsWith("| "))
  .slice(1)
  .map((line) => {
    const [, system = "", against = "", tiers = "", run = ""] = line.split("|").map((cell) => cell.trim());
    return { system, against, tiers: tiers.replaceAll("`", "").split(" "), run };
  });
const matchesIn = (pattern: RegExp, files: string) =>
  globSync(files).flatMap((file) => [...read(file).matchAll(pattern)].map(([, found = ""]) => found));

test("the table has the version of every pinned program and CRD", async () => {
  const built = await Promise.all(components.map(pinned));
  const versions = [
    ...built.map(({ version }) => version.slice(1)),
    ...matchesIn(/ v(\S+) \/\/ only downloaded/g, "test/cluster/go/*/go.mod"),
    ...matchesIn(/\/(?:cert-manager|external-secrets) v(\S+)$/gm, "test/cluster/go/controllers/go.mod"),
    ...matchesIn(/"@modelcontextprotocol\/\w+": "(.+)"/g, "test/features/agents/conformance/suites/package.json"),
    ...matchesIn(/"oidc-provider": "(.+)"/g, "package.json"),
    ...matchesIn(/^const version = "(.+)"/gm, "test/integrations/*/server.ts"),
  ];
  const written = new Set(page.split(/[\s,;]+/));
  assert.deepEqual(
    versions.filter((version) => !written.has(version)),
    [],
  );
});

test("every system with a fake has a row, and one with tests on its real server says so", () => {
  const plain = (text: string) => text.toLowerCase().replace(/[^a-z]/g, "");
  const aliases: Readonly<Record<string, string>> = { "github-issues": "github", "query-engine": "trino" };
  const lacking = (files: string, among: typeof rows) =>
    globSync(files, {
      exclude: ["demo/fakes/system/*", "test/integrations/system/*", "test/integrations/*/prox*.systems.ts"],
    })
      .map((file) => basename(dirname(file)))
      .filter((name) => !among.some(({ system }) => plain(system).includes(plain(aliases[name] ?? name))));
  assert.deepEqual(lacking("demo/fakes/*/fake.ts", rows), []);
  const real = rows.filter(({ against, tiers }) => against.startsWith("**real**") && tiers.includes("systems"));
  assert.deepEqual(lacking("test/integrations/*/*.systems.ts", real), []);
});

test("every tier in the table exists, and the short run has what the table says", () => {
  const { scripts } = JSON.parse(read("package.json")) as { readonly scripts: object };
  for (const { system, tiers, run } of rows) {
    for (const tier of tiers) assert.ok(`test:${tier}` in scripts, `${system}: ${tier}`);
    assert.match(run, /^(?:short|short: .+|`--all`)$/, system);
    assert.equal(run === "short", tiers.join() === "full", system);
    const inShortRun = tiers.flatMap((tier) => shortRun[tier] ?? []).map((file) => basename(file));
    for (const [file] of run.matchAll(/[\w.-]+\.ts/g)) assert.ok(inShortRun.includes(file), `${system}: ${file}`);
  }
});
