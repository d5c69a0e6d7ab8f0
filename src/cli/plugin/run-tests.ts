// `countersign plugin test`: runs a plugin's tests with this program's Node and test kit, and checks its types.
import { spawnSync } from "node:child_process";
import { globSync } from "node:fs";
import { parseArgs } from "node:util";
import type { CliRun } from "../commands.ts";
import { checkTypes } from "./check-types.ts";
import { onlyFolder, ownModule } from "./files.ts";

export const runTests: CliRun = async (argv, env) => {
  const cwd = onlyFolder(parseArgs({ args: [...argv], allowPositionals: true }).positionals);
  const files = globSync("**/*.test.{ts,mjs,js}", { cwd, exclude: ["**/node_modules"] });
  if (files.length === 0) throw new Error(`There is no file *.test.ts in ${cwd}.`);
  const args = ["--import", ownModule("plugin-kit/register").href, "--test", ...files];
  // Inside another test, Node would skip the files and report success.
  const { NODE_TEST_CONTEXT: _, ...ownEnv } = env;
  const status = spawnSync(process.execPath, args, { cwd, env: ownEnv, stdio: "inherit" }).status ?? 1;

  const { hasErrors, report } = checkTypes(cwd, ownEnv);
  process.stdout.write(`\n${report}\n`);
  return hasErrors ? 1 : status;
};
