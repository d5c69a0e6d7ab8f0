// Records the current program's interface as a release: node test/released/write.ts NAME
import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Family, families } from "../../src/app/metrics/families.ts";
import { eventKinds } from "../../src/audit/events/index.ts";
import { cliCommands } from "../../src/cli/commands.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { verbs } from "../../src/commands/index.ts";
import { configSchemaWith } from "../../src/config/schema.ts";
import { refusalCodes } from "../../src/core/refusal-codes.ts";
import { sections } from "../../src/integrations/index.ts";
import { currentExports } from "./exports.ts";
import { answersOf } from "./questions.ts";
import { type Names, releaseIn } from "./releases.ts";
import { startWithAllRoutes } from "./routes.ts";
import { openSavedDemo } from "./saved-demo.ts";
import { runExamples } from "./spoken.ts";

const [name = ""] = process.argv.slice(2);
if (!/^[0-9A-Za-z][0-9A-Za-z.-]*$/.test(name))
  throw new Error("Type the release's name: node test/released/write.ts 1.0.0");
const directory = join(import.meta.dirname, name);
if (!existsSync(join(directory, "demo.tar.gz")))
  throw new Error(
    `Play the demo in /var/lib/countersign-demo, stop it, and pack .countersign as ${directory}/demo.tar.gz.`,
  );
const git = (...args: string[]): string => execFileSync("git", args, { encoding: "utf8" });
if (git("status", "--porcelain", "--", "src", "deploy", "package-lock.json") !== "")
  throw new Error("Check out the release's commit, without changes to the program: the tests build it from there.");
writeFileSync(join(directory, "commit.txt"), git("rev-parse", "HEAD"));
const keep = (file: string, value: unknown): void =>
  writeFileSync(join(directory, file), `${JSON.stringify(value, null, 1)}\n`);

const ends: (() => Promise<void>)[] = [];
const ending = { after: (end: () => Promise<void>) => void ends.push(end) };

const source = globSync("src/**/*.ts").map((file) => readFileSync(file, "utf8"));
const variables = source.flatMap((text) =>
  [...text.matchAll(/\b(?:env\.|(?=COUNTERSIGN_[A-Z]))([A-Z][A-Z0-9_]+)/g)].map((match) => match[1] ?? ""),
);
const names: Names = {
  verbs: Object.fromEntries(
    [...verbs.values()].map(({ name: verb, system, kind, params, examples }) => [
      verb,
      {
        ...(system === undefined ? {} : { system }),
        kind,
        params: Object.fromEntries(Object.entries(params).map(([key, { place }]) => [key, place])),
        examples,
      },
    ]),
  ),
  configSchema: configSchemaWith(sections),
  commandLine: cliCommands.flatMap(({ usage }) => usage.split("\n").map((line) => line.trim())),
  metrics: Object.fromEntries(
    Object.entries<Family>(families).map(([family, { kind, labels }]) => [
      family,
      { kind, labels: Object.keys(labels ?? {}) },
    ]),
  ),
  refusalCodes: Object.keys(refusalCodes),
  auditEvents: Object.keys(eventKinds),
  environment: [...new Set(variables)].toSorted(),
  routes: (await startWithAllRoutes(ending)).paths.toSorted(),
  ...currentExports(),
};
keep("names.json", names);

execFileSync("tar", ["-czf", join(directory, "chart.tar.gz"), "deploy/helm/countersign"]);

const files = {
  "countersign.example.yaml": "countersign.example.yaml",
  "countersign.example.test.yaml": "countersign.example.test.yaml",
  "manifest.json": "manifest.json",
  "values.yaml": "deploy/helm/countersign/values.yaml",
  "values.schema.json": "deploy/helm/countersign/values.schema.json",
};
for (const [to, from] of Object.entries(files)) copyFileSync(from, join(directory, to));
keep("answers.json", answersOf(readConfig("countersign.example.yaml")));

const demo = await openSavedDemo(ending, releaseIn(name));
await demo.open();
keep("spoken.json", await runExamples(demo, releaseIn(name)));
for (const end of ends) await end();
