// `npm run package`: builds and packs the program for `npm install FILE`. Extra arguments go to npm pack.
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { withoutSourceLinks } from "./packaged-links.ts";

/** npm packs these whatever `files` says. */
const alwaysPacked = ["package.json", "README.md", "LICENSE"];

/**
 * The name of the file that npm wrote. Throws where the program was not built: npm leaves out what is missing without a word.
 * `finish` gets the copy that is about to be packed.
 */
export function pack(directory: string, words: readonly string[], finish?: (copy: string) => void): string {
  if (!existsSync(join(directory, "dist/src/cli.js")))
    throw new Error("There is no dist/src/cli.js to pack: npm run package builds it first.");
  const { files } = JSON.parse(readFileSync(join(directory, "package.json"), "utf8")) as { readonly files: string[] };
  const copy = mkdtempSync(join(tmpdir(), "countersign-packed-"));
  try {
    for (const file of globSync([...files, ...alwaysPacked], { cwd: directory }))
      cpSync(join(directory, file), join(copy, file), { recursive: true });
    const rewrite = (file: string, change: (text: string) => string): void =>
      writeFileSync(join(copy, file), change(readFileSync(join(copy, file), "utf8")));
    rewrite("package.json", packagedManifest);
    for (const page of globSync("**/*.md", { cwd: copy }))
      rewrite(page, (text) => withoutSourceLinks(text, page, { source: directory, packaged: copy }));
    finish?.(copy);
    return npmPack(directory, [copy, ...words]);
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

/** The libraries are in dist/. The scripts need a checkout, and npm warns at install about `prepare`. */
const sourceOnlyKeys = ["dependencies", "bundleDependencies", "devDependencies", "scripts"];

export function packagedManifest(manifest: string): string {
  const kept = Object.entries(JSON.parse(manifest) as object).filter(([key]) => !sourceOnlyKeys.includes(key));
  return `${JSON.stringify(Object.fromEntries(kept), null, 2)}\n`;
}

function npmPack(directory: string, words: readonly string[]): string {
  const printed = execFileSync("npm", ["pack", "--json", "--ignore-scripts", ...words], {
    cwd: directory,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });
  const [packed] = JSON.parse(printed) as readonly [{ readonly filename: string }];
  return packed.filename;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const repository = fileURLToPath(new URL("..", import.meta.url));
  await (await import("./build.ts")).build(join(repository, "dist"));
  process.stdout.write(`${pack(repository, process.argv.slice(2))}\n`);
}
