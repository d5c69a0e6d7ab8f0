// Bundles the program and its libraries into a few files, since loading thousands would dominate start-up.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { build, type Plugin } from "esbuild-wasm";
import { assets, builtName, installedAt } from "../src/integrations/pictures/assets.ts";
import { inAscii } from "./ascii.ts";
import { compiledSchema, isSchemaSection, schemaSections } from "./compiled-schema.ts";
import { fewerChunks } from "./fewer-chunks.ts";
import {
  builtSource,
  httpByRequire,
  type LateFiles,
  lateLibraries,
  lateLoader,
  sharedLateFiles,
} from "./late-libraries.ts";
import { withoutKubernetesModels, withoutSlackDebugLines } from "./unused-library-code.ts";

const repository = fileURLToPath(new URL("..", import.meta.url));

/** Of the modules that `lazyLibraries` makes up. */
const namespace = "lazy-library";

/** What is started by its name: from the repository's root, and where it comes to be, without its ending. */
export interface Entry {
  readonly in: string;
  readonly out: string;
}

/** Threads of their own, which stay beside where their starters stood. */
export const workers: readonly Entry[] = [
  "store",
  "integrations/yaml",
  "integrations/ical",
  "integrations/jq",
  "app/operations",
  "cli/backup",
  "integrations/pictures",
].map((folder) => ({
  in: `src/${folder}/worker.ts`,
  out: `src/${folder}/worker`,
}));

/** piscina starts each of its threads with this file, which it looks for beside itself. */
const piscinaWorker: Entry = { in: "node_modules/piscina/dist/worker.js", out: "src/late/worker" };

const common = {
  absWorkingDir: repository,
  bundle: true,
  platform: "node",
  target: "node26",
  // Stack traces stay readable: names are kept, and lines are short.
  minifyWhitespace: true,
  lineLimit: 120,
  metafile: true,
  logLevel: "warning",
} as const;

/** Written to `outdir`; the entries' starters must come to be in its `src/`. Answers with every file that went in or was put beside it. */
export async function bundle(
  entries: readonly Entry[],
  outdir: string,
  plugins: readonly Plugin[] = [],
): Promise<readonly string[]> {
  const late: LateFiles = new Map();
  const hasBot = entries.some((entry) => entry.in === "src/cli.ts");
  const program = await build({
    ...common,
    entryPoints: [...entries, piscinaWorker].map((entry) => ({ in: join(repository, entry.in), out: entry.out })),
    outdir,
    // What only some words of the command line need stays in files of its own, read when it is used.
    splitting: true,
    // src/cli/load-chunks.ts knows them by this name.
    chunkNames: "src/chunk-[hash]",
    format: "esm",
    // A native library that piscina loads only to change a thread's priority, which the bot never does.
    external: ["@napi-rs/nice"],
    // Libraries in CommonJS ask for Node's own modules by this name.
    banner: {
      js: `import { createRequire as requireFrom } from "node:module"; const require = requireFrom(import.meta.url); ${lateLoader}`,
    },
    plugins: [
      ...plugins,
      compiledSchema(late),
      whereItStood,
      lazyLibraries,
      ...(hasBot ? [fewerChunks(repository)] : []),
      lateLibraries(repository, late),
      httpByRequire,
      withoutSlackDebugLines,
      withoutKubernetesModels,
    ],
  });
  const { sections = [], libraries = [] } = Object.groupBy(late, ([, module]) =>
    isSchemaSection(module) ? "sections" : "libraries",
  );
  const buildLate = (files: typeof libraries, minifyIdentifiers: boolean) =>
    build({
      ...common,
      entryPoints: files.map(([name, module]) => ({ in: module, out: `src/late/${name}` })),
      outdir,
      outExtension: { ".js": ".cjs" },
      format: "cjs",
      minifyIdentifiers,
      // An ES module among them may ask where it is.
      define: { "import.meta.url": "lateFileUrl" },
      banner: { js: '"use strict"; const lateFileUrl = require("node:url").pathToFileURL(__filename).href;' },
      plugins: [schemaSections, sharedLateFiles(late)],
    });
  // The schema's validators are generated code that nobody reads, and its names are long.
  const made = [program, await buildLate(libraries, false), await buildLate(sections, true)].map(
    ({ metafile }) => metafile,
  );
  for (const file of made.flatMap(({ outputs }) => Object.keys(outputs)).map((one) => resolve(repository, one)))
    writeFileSync(file, inAscii(readFileSync(file, "utf8")));
  const beside = Object.values(assets);
  for (const asset of beside)
    cpSync(installedAt(asset), join(outdir, "src", "integrations", "pictures", builtName(asset)));
  for (const [, module] of libraries.filter(([name]) => name.startsWith("libpg-query-")))
    cpSync(join(dirname(module), "libpg-query.wasm"), join(outdir, "src", "late", "libpg-query.wasm"));
  cpSync(installedAt("jq-wasm/jq.wasm"), join(outdir, "src", "integrations", "jq", "jq.wasm"));
  // Modules that a plugin made up have their namespace in front.
  const inputs = made.flatMap((one) => Object.keys(one.inputs)).filter((file) => !/^[a-z-]+:/.test(file));
  return [...new Set(inputs), ...beside.map((asset) => `node_modules/${asset}`)];
}

/** Files that look for what lies beside them find it where they stood in the sources. */
const whereItStood: Plugin = {
  name: "where-it-stood",
  setup(building) {
    building.onLoad({ filter: /\/(src|demo)\/.*\.ts$/ }, ({ path }) => {
      const text = readFileSync(path, "utf8");
      if (path.includes("node_modules") || !text.includes("import.meta.")) return undefined;
      const other = /import\.meta\.(?!url\b)\w+/.exec(text)?.[0];
      if (other !== undefined) return { errors: [{ text: `${other} is wrong in a bundle. Use import.meta.url.` }] };
      const place = relative(join(repository, "src"), path).replace(/\.ts$/, ".js");
      const from = `new URL(${JSON.stringify(`./${place}`)}, ${builtSource}).href`;
      return { contents: text.replaceAll("import.meta.url", from), loader: "ts" };
    });
  },
};

/**
 * With splitting, esbuild's import() of a CommonJS library gives only `default`, and its named exports are undefined.
 * A static import has them all. So import() loads a module that imports statically, and hands the result over by `then`.
 */
const lazyLibraries: Plugin = {
  name: "lazy-libraries",
  setup(building) {
    building.onResolve({ filter: /^[^.]/ }, async ({ path, kind, importer, resolveDir, pluginData }) => {
      if (kind !== "dynamic-import" || pluginData === namespace) return undefined;
      const found = await building.resolve(path, { kind, importer, resolveDir, pluginData: namespace });
      if (found.errors.length > 0 || found.external) return undefined;
      // By the ending, `default` is the whole of `module.exports`, as in Node.
      return { namespace, path: `${relative(repository, found.path)}.mjs`, pluginData: found.path };
    });
    building.onLoad({ filter: /$/, namespace }, ({ pluginData }) => ({
      contents: `import * as library from ${JSON.stringify(pluginData)}; export const then = (give) => give(library);`,
      resolveDir: repository,
    }));
  },
};
