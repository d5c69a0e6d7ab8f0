// Lists the bundled libraries as a CycloneDX document. `npm sbom` would also list those that the bundler left out.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageFolders } from "./notices.ts";

export interface Component {
  readonly type: "application" | "library";
  readonly name: string;
  readonly version: string;
  readonly purl: string;
  readonly licenses?: readonly [{ readonly expression: string }];
  readonly hashes?: readonly { readonly alg: "SHA-512"; readonly content: string }[];
}

export interface Sbom {
  readonly bomFormat: "CycloneDX";
  readonly specVersion: "1.5";
  readonly version: 1;
  readonly metadata: { readonly component: Component };
  readonly components: readonly Component[];
}

interface Locked {
  /** Only where it is installed under another name. */
  readonly name?: string;
  readonly version?: string;
  readonly integrity?: string;
}

/** `files` are those of the bundle, as paths from `root`. Throws for a library that the lock file does not pin. */
export function sbomOf(root: string, files: readonly string[]): Sbom {
  const hashes = lockedHashes(root);
  const libraries = packageFolders(root, files).map((folder): Component => {
    const library = componentIn(folder);
    const content = hashes.get(`${library.name}@${library.version}`);
    if (content === undefined)
      throw new Error(`package-lock.json lacks ${library.name} ${library.version}. Run npm ci.`);
    return { ...library, hashes: [{ alg: "SHA-512", content }] };
  });
  return {
    bomFormat: "CycloneDX",
    specVersion: "1.5",
    version: 1,
    metadata: { component: { ...componentIn(root), type: "application" } },
    // One version may be installed in several places.
    components: [...new Map(libraries.map((library) => [library.purl, library])).values()],
  };
}

function componentIn(folder: string): Component {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as {
    readonly name: string;
    readonly version: string;
    readonly license?: unknown;
  };
  const purl = `pkg:npm/${name.replace("@", "%40")}@${version}`;
  const library = { type: "library", name, version, purl } as const;
  return typeof license === "string" ? { ...library, licenses: [{ expression: license }] } : library;
}

/** `name@version` to the hash of its archive, in hexadecimal. */
function lockedHashes(root: string): ReadonlyMap<string, string> {
  const { packages } = JSON.parse(readFileSync(join(root, "package-lock.json"), "utf8")) as {
    readonly packages: Readonly<Record<string, Locked>>;
  };
  return new Map(
    Object.entries(packages).map(([path, { name = path.split("node_modules/").at(-1), version, integrity = "" }]) => [
      `${name}@${version}`,
      Buffer.from(integrity.replace("sha512-", ""), "base64").toString("hex"),
    ]),
  );
}
