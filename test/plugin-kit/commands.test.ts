// Plays the manual's first verb, and tests what `countersign plugin` makes and builds.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { appendFileSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { parse } from "yaml";
import { loadPlugin } from "../../src/app/plugins/load.ts";
import { buildPlugin } from "../../src/cli/plugin/build.ts";
import { checkTypes } from "../../src/cli/plugin/check-types.ts";
import { newPlugin } from "../../src/cli/plugin/new.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { runCli } from "../cli/capture.ts";
import { commandsUnder } from "../docs/shell-commands.ts";
import { nodeCommand } from "../support/from-sources.ts";
import { plainEnv } from "../support/installed.ts";

const parent = mkdtempSync(join(tmpdir(), "cs-"));
after(() => rmSync(parent, { recursive: true, force: true }));
const folder = join(parent, "flags");
const source = join(folder, "plugin.ts");
const env = { ...plainEnv(process.env), NODE_COMPILE_CACHE: resolve("node_modules/.cache/compile") };
const shell = (command: string, cwd = ".") => promisify(execFile)("sh", ["-c", command], { cwd, env });

test("the manual leads to an approved verb in five commands", async () => {
  const commands = commandsUnder("docs/develop/plugins.md", "Your first verb");
  assert.ok(commands.length <= 5);
  assert.ok(readFileSync("README.md", "utf8").includes(commands.slice(0, 3).join("\n")), "they made this checkout");
  const script = commands.slice(3).join(" && ").replaceAll("../flags", folder);
  const { stdout, stderr } = await shell(`${script} "ana: flags enable events"`);
  assert.match(stdout, /There is no flag “events”/, "a name that is also a verb keeps the plugin's refusal");
  assert.match(stdout, /Enable the flag new-cart.*Done and verified.*new-cart\W+on/s);
  assert.equal(stderr, "");
});

test("the new plugin's tests pass without an install", async () => {
  assert.match((await shell("npm test", folder)).stdout, /pass 4\n.*Types were not checked: typescript is not/s);
});

test("where TypeScript is installed, a type error fails the tests", async (t) => {
  const own = join(parent, "typed");
  t.after(() => rmSync(own, { recursive: true }));
  assert.equal((await runCli(["plugin", "new", own])).code, 0);
  symlinkSync(resolve("node_modules/typescript"), join(own, "node_modules/typescript"));
  assert.match(checkTypes(own, env).report, /@types\/node is not installed/);
  symlinkSync(resolve("node_modules/@types"), join(own, "node_modules/@types"));

  const config = join(own, "tsconfig.json");
  // The other types of this repository would only take time.
  writeFileSync(config, readFileSync(config, "utf8").replace('"*"', '"node"'));
  assert.deepEqual(checkTypes(own, env), { hasErrors: false, report: "tsc found no type errors." });
  writeFileSync(join(own, "plugin.test.ts"), 'export const limit: number = "100";');
  await assert.rejects(shell("node_modules/.bin/countersign plugin test .", own), {
    stdout: /pass 1\n.*plugin\.test\.ts.*TS2322.*tsc failed/s,
  });

  writeFileSync(config, readFileSync(config, "utf8").replace("plugin/index.ts", "moved/index.ts"));
  assert.match(checkTypes(own, env).report, /not checked: “paths”/);
});

test("the RabbitMQ example's tests pass", async () => {
  const { stdout } = await shell(`${nodeCommand} src/cli.ts plugin test examples/plugins/rabbitmq`);
  assert.match(stdout, /pass 4\n/);
});

test("a folder with files, a wrong name and an unknown example are refused", async () => {
  await assert.rejects(newPlugin([folder], {}), /is not empty/);
  await assert.rejects(newPlugin([join(parent, "My Flags")], {}), /Give --name/);
  await assert.rejects(newPlugin([join(parent, "other"), "--from", ".."], {}), /takes rabbitmq or starter/);
});

test("the bot loads the built file by the printed entry", async () => {
  const { stdout } = await shell("node_modules/.bin/countersign plugin build . --out ../plugins", folder);
  const file = join(parent, "countersign.yaml");
  writeFileSync(file, readFileSync("examples/small.yaml", "utf8") + stdout);
  assert.deepEqual(parse(stdout).plugins[0].readOnlyPosts, ["/search"]);
  const secret = (name: string) => (name === "FLAGS_TOKEN" ? "a-token-for-flags" : undefined);
  assert.partialDeepStrictEqual(await loadPlugin(parse(stdout).plugins[0], readConfig(file), secret), {
    kind: "loaded",
  });
});

test("a byte order mark and Windows line ends leave the hash as it is", async () => {
  const { entry } = await buildPlugin(folder, parent);
  writeFileSync(source, `\uFEFF${readFileSync(source, "utf8").replaceAll("\n", "\r\n")}`);
  assert.equal((await buildPlugin(folder, parent)).entry.sha256, entry.sha256);
});

test("a required setting is in the printed entry, and try says how to give it", async () => {
  const settings = 'settings: { zone: { type: "string", summary: "the zone", required: true } },';
  const own = mkdtempSync(join(parent, "zone-"));
  const starter = readFileSync("examples/plugins/starter/plugin.ts", "utf8");
  writeFileSync(join(own, "plugin.ts"), starter.replace("apiVersion: 2,", `$& ${settings}`));
  const { code, out: stdout, err } = await runCli(["plugin", "build", own]);
  assert.equal(code, 0, err);
  assert.deepEqual(parse(stdout).plugins[0].servers[0].settings, { zone: null });
  assert.deepEqual(parse(stdout).plugins[0].serverSettings, [{ name: "zone", type: "string", required: true }]);
  assert.match(stdout, /zone: # required string: the zone/);
  await assert.rejects(shell(`${nodeCommand} src/cli.ts plugin try "${own}"`), /“zone”.*name it with --server FILE/s);
});

test("further files need esbuild, and are then part of the one file", async () => {
  writeFileSync(join(folder, "library.cjs"), 'require("path").join("from the library");');
  appendFileSync(source, 'import "./library.cjs";\n');
  await assert.rejects(buildPlugin(folder, parent), /imports \.\/library\.cjs, so it needs a bundler/);
  symlinkSync(resolve("node_modules/esbuild-wasm"), join(folder, "node_modules/esbuild-wasm"));
  const { stdout } = await shell("node_modules/.bin/countersign plugin build . --out plugins", folder);
  assert.match(readFileSync(join(folder, parse(stdout).plugins[0].file), "utf8"), /from the library/);
});

test("a syntax error names its file and line", async () => {
  writeFileSync(source, "\nconst a b");
  await assert.rejects(buildPlugin(folder, parent), /plugin\.ts:2\n/);
});
