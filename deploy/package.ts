// `npm run package`: builds and packs the program for `npm install FILE`. Extra arguments go to npm pack.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "./build.ts";

interface Packed {
  readonly filename: string;
  readonly files: readonly { readonly path: string }[];
}

/** The name of the file that npm wrote. Throws where the program was not built: npm leaves out what is missing without a word. */
export function pack(directory: string, words: readonly string[]): string {
  const list = ["pack", "--json", "--ignore-scripts"];
  // Looked at before anything is written. The script `prepare` is for those who install from git.
  const [planned] = JSON.parse(npm(directory, [...list, "--dry-run"])) as readonly Packed[];
  if (planned?.files.some(({ path }) => path === "dist/src/cli.js") !== true)
    throw new Error("There is no dist/src/cli.js to pack: npm run package builds it first.");
  const [packed] = JSON.parse(npm(directory, [...list, ...words])) as readonly Packed[];
  return packed?.filename ?? planned.filename;
}

function npm(directory: string, words: readonly string[]): string {
  return execFileSync("npm", words, { cwd: directory, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const repository = fileURLToPath(new URL("..", import.meta.url));
  await build(join(repository, "dist"));
  process.stdout.write(`${pack(repository, process.argv.slice(2))}\n`);
}
