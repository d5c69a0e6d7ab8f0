// Checks a plugin's types with the TypeScript that is installed for its folder, or says why it can't.
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { listAt, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";

export interface TypeCheck {
  readonly hasErrors: boolean;
  readonly report: string;
}

/** What is not installed or set up fails no test, since a plugin's folder needs no install. */
export function checkTypes(folder: string, env: NodeJS.ProcessEnv): TypeCheck {
  const config = resolve(folder, "tsconfig.json");
  if (!existsSync(config)) return notChecked("the folder has no tsconfig.json.");

  const install = "In the plugin's folder: npm install -D typescript @types/node";
  const typescript = findPackage("typescript", config);
  if (typescript === null) return notChecked(`typescript is not installed. ${install}`);
  if (findPackage("@types/node", config) === null) return notChecked(`@types/node is not installed. ${install}`);
  if (hasStalePaths(config))
    return notChecked("“paths” in tsconfig.json names a Countersign that is not there. Correct it.");

  const args = [join(typescript, "bin/tsc"), "--noEmit", "--project", config];
  const { status } = spawnSync(process.execPath, args, { cwd: folder, env, stdio: "inherit" });
  if (status === 0) return { hasErrors: false, report: "tsc found no type errors." };
  return { hasErrors: true, report: "tsc failed: see above." };
}

const notChecked = (why: string): TypeCheck => ({ hasErrors: false, report: `Types were not checked: ${why}` });

/** Returns its folder. */
function findPackage(name: string, from: string): string | null {
  const places = createRequire(from).resolve.paths(name) ?? [];
  return places.map((place) => join(place, name)).find((folder) => existsSync(join(folder, "package.json"))) ?? null;
}

/** `plugin new` points them at the program that ran it, and another machine has that elsewhere. */
function hasStalePaths(config: string): boolean {
  const json = tryJson(readFileSync(config, "utf8")) ?? null;
  const base = resolve(dirname(config), textAt(json, "compilerOptions", "baseUrl"));
  const files = listAt(json, "compilerOptions", "paths", "countersign/plugin");
  return files.length > 0 && !files.some((file) => existsSync(resolve(base, String(file))));
}
