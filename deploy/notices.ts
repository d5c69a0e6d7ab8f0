// Collects the licence notices of the libraries bundled into the built program.
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";

/** Of every package that one of the files is of; `files` are paths from `root`. Throws for a package without a licence. */
export function noticesOf(root: string, files: readonly string[]): string {
  const notices = packageFolders(root, files).map(noticeOf);

  // Dozens of packages have the same long text, with the same copyright line.
  const sections = notices.map(({ library, license, text }) => {
    const first = notices.find((other) => other.text === text)?.library;
    const isRepeated = text !== "" && first !== library;
    const body = isRepeated ? `\nThe text is the same as that of ${first}, above.\n` : text;
    return `${"-".repeat(80)}\n${library}, ${license}\n${body}`;
  });
  return `Countersign contains these libraries.\n\n${[...new Set(sections)].join("\n")}`;
}

/** The installed packages that the files belong to. */
export function packageFolders(root: string, files: readonly string[]): readonly string[] {
  const folders = new Set(files.flatMap((file) => packageFolder(file) ?? []));
  return [...folders].sort().map((folder) => join(root, folder));
}

/** `node_modules/a/node_modules/@b/c` of a file in it; null for a file of our own. */
function packageFolder(file: string): string | null {
  return /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? null;
}

interface Notice {
  /** Its name and version. */
  readonly library: string;
  readonly license: string;
  readonly text: string;
}

function noticeOf(folder: string): Notice {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as {
    readonly name: string;
    readonly version: string;
    readonly license?: string;
  };
  const files = readdirSync(folder)
    .filter((one) => /^(licen[cs]e|copying)/i.test(one) && existsSync(join(folder, one)))
    .flatMap((one) => (statSync(join(folder, one)).isDirectory() ? within(folder, one) : [one]));
  if (files.length === 0 && license === undefined) throw new Error(`${name} says nowhere under which licence it is`);
  const text = files.map((file) => `\n${readFileSync(join(folder, file), "utf8").trim()}\n`).join("");
  return { library: `${name} ${version}`, license: license ?? "see below", text: `${text}${compiledIn(name)}` };
}

/** These packages have only the licence of their wrapper, and not those of the C code in their WebAssembly. */
const compiledIn = (name: string): string =>
  name === "libpg-query" || name === "jq-wasm"
    ? `\n${readFileSync(new URL(`${name}-notices.txt`, import.meta.url), "utf8")}`
    : "";

/** Some keep those of the parts that they took over in a folder. */
const within = (folder: string, inner: string): readonly string[] =>
  readdirSync(join(folder, inner)).map((one) => join(inner, one));
