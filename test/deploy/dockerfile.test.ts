// Checks the Dockerfile: copied files exist, it runs the package's scripts, and its user is unprivileged.
import assert from "node:assert/strict";
import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { cliCommands } from "../../src/cli/commands.ts";
import { stagesOf } from "./dockerfile.ts";

const stages = stagesOf(readFileSync("deploy/Dockerfile", "utf8"));
const last = stages.at(-1);
const manifest = JSON.parse(readFileSync("package.json", "utf8")) as {
  readonly scripts: Readonly<Record<string, string>>;
  readonly bin: Readonly<Record<string, string>>;
  readonly engines: { readonly node: string };
};
const copies = stages.flatMap((stage) => stage.instructions.filter(({ name }) => name === "COPY"));
const runs = stages.flatMap((stage) => stage.instructions.filter(({ name }) => name === "RUN"));

test("every path that is copied in is there, and is let through by .dockerignore", () => {
  const [everything, ...let_] = readFileSync(".dockerignore", "utf8")
    .split("\n")
    .filter((line) => line !== "" && !line.startsWith("#"));
  assert.equal(everything, "*");
  const through = let_.map((line) => line.replace(/^!/, ""));
  const used = copies.filter(({ flags }) => flags.from === undefined).flatMap(({ words }) => words.slice(0, -1));
  for (const path of used) {
    assert.ok(existsSync(path), path);
    assert.ok(through.includes(path), `${path} is kept out by .dockerignore`);
  }
  assert.deepEqual(through.toSorted(), [...new Set(used)].toSorted(), "nothing is let through that nobody copies");
});

test("every file of deploy/ that a copied one imports is copied too", () => {
  const copied = copies.flatMap(({ words }) => words).filter((path) => /^deploy\/.*\.ts$/.test(path));
  const imports = copied.flatMap((path) => [
    ...readFileSync(path, "utf8").matchAll(/^(?:import .*|}) from "\.\/([^"]+)";$/gm),
  ]);
  assert.ok(imports.length > 0);
  assert.deepEqual(
    imports.map(([, name]) => `deploy/${name}`).filter((path) => !copied.includes(path)),
    [],
  );
});

test("what is run are the commands of npm and Go, and the package's scripts", () => {
  const steps = runs.flatMap(({ text }) => text.split(/\s*&&\s*/));
  const scripts = steps.flatMap((step) => /^npm run (\S+)/.exec(step)?.[1] ?? []);
  assert.ok(scripts.length > 0 && scripts.every((script) => Object.hasOwn(manifest.scripts, script)), scripts.join());
  const known = [
    /^npm (ci|run)\b/,
    /^apt-get (update|install)\b/,
    /^rm -rf \/var\/lib\/apt\/lists\/\*$/,
    /^cp /,
    /^go list -m /,
    // Builds only what go.sum pins, with the base's own Go.
    /^CGO_ENABLED=0 GOTOOLCHAIN=local GOARCH="\$TARGETARCH" go build -mod=readonly /,
    /^\.\/node deploy\/image-(cache|sbom)\.ts /,
  ];
  assert.deepEqual(
    steps.filter((step) => !known.some((pattern) => pattern.test(step))),
    [],
  );
});

test("every stage that is copied from is there, with every path made in it", () => {
  for (const { flags, words } of copies.filter((copy) => copy.flags.from !== undefined)) {
    const stage = stages.find(({ name }) => name === flags.from);
    assert.ok(stage, flags.from);
    const [path = ""] = words;
    if (!path.startsWith("/src/")) continue;
    const made = flags.from === "build" ? "npm run build" : path.replace("/src/", "");
    assert.ok(
      stage.instructions.some(({ name, text }) => name === "RUN" && text.includes(made)),
      path,
    );
  }
});

test("it runs as nobody, by number, with an init before the program, and without a shell", () => {
  const user = last?.instructions.find(({ name }) => name === "USER")?.text ?? "";
  assert.match(user, /^[1-9]\d*:[1-9]\d*$/);
  const entry = last?.instructions.find(({ name }) => name === "ENTRYPOINT")?.words ?? [];
  assert.deepEqual(entry, ["/usr/bin/tini", "--", "/usr/bin/node", join("/app", manifest.bin.countersign ?? "")]);
  const command = last?.instructions.find(({ name }) => name === "CMD")?.words ?? [];
  assert.ok(cliCommands.some(({ name }) => name === command[0]));
  assert.equal(
    last?.instructions.some(({ name }) => name === "RUN"),
    false,
    "the last stage has nothing to run with",
  );
  assert.match(last?.base ?? "", /distroless\/cc-debian13:nonroot$/);
});

test("no stage takes files from elsewhere, and each base names its version", () => {
  assert.ok(stages.every(({ instructions }) => instructions.every(({ name }) => name !== "ADD")));
  for (const { base } of stages) assert.match(base, /^[a-z0-9./-]+:(?!latest)[\w.-]+$/);
  const baseOf = (stage: string) => stages.find(({ name }) => name === stage)?.base ?? "";
  const node = /\d+/.exec(manifest.engines.node)?.[0];
  assert.ok(baseOf("build").includes(`/node:${node}-`));
  for (const program of ["helm", "kustomize"]) {
    const go = /^go (\d+\.\d+)/m.exec(readFileSync(`test/cluster/go/${program}/go.mod`, "utf8"))?.[1];
    assert.ok(baseOf(program).includes(`/golang:${go}-`), program);
  }
});

test("the bundle is built on the builder's processor, and Node and tini are those of the image's", () => {
  const platformOf = (step: string) =>
    stages
      .filter(({ instructions }) => instructions.some(({ text }) => text.includes(step)))
      .map(({ platform }) => platform);
  assert.deepEqual(platformOf("npm run build"), ["$BUILDPLATFORM"]);
  for (const step of ["command -v node", "libatomic.so.1 libatomic", "apt-get install", "./node deploy/image-cache.ts"])
    assert.deepEqual(platformOf(step), [null], step);
});

test("the image has every file that the program looks for beside itself", () => {
  const wanted = globSync("{src,demo}/**/*.ts").flatMap((file) =>
    [...readFileSync(file, "utf8").matchAll(/packageFile\("([^"]+\.\w+)"\)/g)].map(([, name = ""]) => name),
  );
  const copied = last?.instructions.flatMap(({ name, words }) => (name === "COPY" ? words : [])) ?? [];
  assert.ok(wanted.includes("deploy/reaper.yaml"));
  assert.deepEqual(
    wanted.filter((name) => !copied.includes(name)),
    [],
  );
});
