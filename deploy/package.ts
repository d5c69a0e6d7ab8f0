// `npm run package`: builds and packs the program for `npm install FILE`. Extra arguments go to npm pack.
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { withoutSourceLinks } from "./packaged-links.ts";

interface Packed {
  readonly filename: string;
  readonly files: readonly { readonly path: string }[];
}

/**
 * The name of the file that npm wrote. Throws where the program was not built: npm leaves out what is missing without a word.
 * `finish` gets the copy that is about to be packed.
 */
export function pack(directory: string, words: readonly string[], finish?: (copy: string) => void): string {
  const files = npmPack(directory, ["--dry-run"]).files.map(({ path }) => path);
  if (!files.includes("dist/src/cli.js"))
    throw new Error("There is no dist/src/cli.js to pack: npm run package builds it first.");
  const copy = mkdtempSync(join(tmpdir(), "countersign-packed-"));
  try {
    for (const file of files) cpSync(join(directory, file), join(copy, file));
    const rewrite = (file: string, change: (text: string) => string): void =>
      writeFileSync(join(copy, file), change(readFileSync(join(copy, file), "utf8")));
    rewrite("package.json", withoutDevelopment);
    for (const page of files.filter((file) => file.endsWith(".md")))
      rewrite(page, (text) => withoutSourceLinks(text, page, { source: directory, packaged: copy }));
    finish?.(copy);
    return npmPack(directory, [copy, ...words]).filename;
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

/** The scripts need a checkout, and npm warns at install about `prepare`, which only an install from git runs. */
function withoutDevelopment(manifest: string): string {
  const installed = { ...(JSON.parse(manifest) as object), scripts: undefined, devDependencies: undefined };
  return `${JSON.stringify(installed, null, 2)}\n`;
}

function npmPack(directory: string, words: readonly string[]): Packed {
  const printed = execFileSync("npm", ["pack", "--json", "--ignore-scripts", ...words], {
    cwd: directory,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });
  const [packed] = JSON.parse(printed) as readonly [Packed];
  return packed;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const repository = fileURLToPath(new URL("..", import.meta.url));
  await (await import("./build.ts")).build(join(repository, "dist"));
  process.stdout.write(`${pack(repository, process.argv.slice(2))}\n`);
}
