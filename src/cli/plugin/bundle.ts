// Turns a plugin's source into one ES module. A single file only loses its types, and more files need esbuild.
import { readFileSync } from "node:fs";
import { createRequire, isBuiltin, stripTypeScriptTypes } from "node:module";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { textOrThrow } from "../../core/text/decode-text.ts";
import { ownModule } from "./files.ts";

const interfaceImport = /^import\s*(\{[\w\s,$]*\})\s*from\s*["']countersign\/plugin["'];?/gm;
/** A static import that this misses fails when the result is loaded. */
const anyImport = /(?:^\s*import|^\s*(?:import|export)\b[^;"'`=(]*\bfrom|\bimport\s*\()\s*["'`]([^"'`]+)/gm;

export async function bundlePlugin(source: string): Promise<string> {
  const code = readScript(source).replace(
    interfaceImport,
    (_, names: string) => `const ${names.replace(/\s+as\s+/g, ": ")} = countersignInterface();`,
  );
  const imported = [...code.matchAll(anyImport)].map(([, name = ""]) => name).find((name) => !isBuiltin(name));
  return imported === undefined ? `${code}\n${interfaceFunction()}` : bundleWithEsbuild(source, imported);
}

/** Line ends are unified, so that each checkout of a plugin gives the same hash. */
export function readScript(file: string): string {
  const text = textOrThrow(readFileSync(file), file).replaceAll("\r\n", "\n");
  // Node warns that the function is experimental, which nobody can act on.
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return file.endsWith(".ts") ? stripTypeScriptTypes(text) : text;
  } catch (cause) {
    // The stack begins with the line's number and its text.
    throw new Error(`${file}${(cause as Error).stack?.split("\n    at ")[0]}`, { cause });
  } finally {
    process.emitWarning = emitWarning;
  }
}

const readInterface = (): string =>
  readScript(fileURLToPath(ownModule("plugin/index"))).replace(/^ *(\/\/.*|\/\*.*\*\/)?\n/gm, "");

/** It goes last, so that a stack trace has the line numbers of the source. */
function interfaceFunction(): string {
  const code = readInterface();
  const names = code.match(/(?<=^export (?:const|function) )\w+/gm) ?? [];
  return `function countersignInterface() {\n${code.replace(/^export /gm, "")}return { ${names.join(", ")} };\n}\n`;
}

interface Esbuild {
  build(options: object): Promise<{ readonly outputFiles: readonly [{ readonly text: string }] }>;
}

type Hook = (match: { filter: RegExp; namespace?: string }, answer: () => object) => void;

async function bundleWithEsbuild(source: string, imported: string): Promise<string> {
  const esbuild = findEsbuild(source);
  if (esbuild === null)
    throw new Error(`The plugin imports ${imported}, so it needs a bundler. In its folder: npm install -D esbuild`);
  const namespace = "countersign";
  const setup = ({ onResolve, onLoad }: { onResolve: Hook; onLoad: Hook }): void => {
    onResolve({ filter: /^countersign\/plugin$/ }, () => ({ path: "plugin", namespace }));
    onLoad({ filter: /^/, namespace }, () => ({ contents: readInterface() }));
  };
  const { outputFiles } = await esbuild.build({
    entryPoints: [source],
    absWorkingDir: dirname(source),
    bundle: true,
    write: false,
    platform: "node",
    format: "esm",
    target: "node26",
    logLevel: "silent",
    // Libraries in CommonJS ask for Node's own modules by this name.
    banner: { js: "const require = process.getBuiltinModule;" },
    plugins: [{ name: namespace, setup }],
  });
  return outputFiles[0].text;
}

/** The plugin's own, which its lock file pins. The package has none, since that would add 14 MB. */
function findEsbuild(source: string): Esbuild | null {
  for (const name of ["esbuild", "esbuild-wasm"]) {
    try {
      return createRequire(source)(name);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "MODULE_NOT_FOUND") throw error;
    }
  }
  return null;
}
