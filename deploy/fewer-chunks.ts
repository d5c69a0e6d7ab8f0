// Keeps the code that the bot needs at its start in few chunks, since each chunk costs time and memory to load.
// esbuild makes a chunk for each set of entry points that share a module, and counts each `import()` as an entry point.
// It does not know that the bot is loaded by then. So each of the bot's own `import()` loads a module that says so.
import { join, relative } from "node:path";
import type { Plugin } from "esbuild-wasm";

const namespace = "part-of-bot";
const bot = "src/app/start-bot.ts";

/**
 * No thread, kit or small command runs an `import()` in these places. A command that does, such as `plan`, has loaded
 * half of the bot before, and then loads the rest.
 */
const placesOfBot = [
  ...["app", "commands", "dispatch", "features", "language"].map((folder) => `src/${folder}/`),
  ...["gitea", "github-repositories", "gitlab-repositories", "helm-repositories", "postgres", "prometheus"].map(
    (system) => `src/integrations/${system}/`,
  ),
  "src/integrations/kubernetes/cluster.ts",
  "src/integrations/system/git/",
  "demo/fakes/",
];
/** Each command that opens the store imports this, such as `backup`. */
const storeOpener = "src/app/database.ts";

export function fewerChunks(repository: string): Plugin {
  return {
    name: "fewer-chunks",
    setup(building) {
      building.onResolve({ filter: /^\..*\.ts$/ }, ({ path, kind, importer, resolveDir }) => {
        if (kind !== "dynamic-import") return undefined;

        const from = relative(repository, importer);
        if (!placesOfBot.some((place) => from.startsWith(place)) || from === storeOpener) return undefined;
        return { namespace, path: relative(repository, join(resolveDir, path)) };
      });

      building.onLoad({ filter: /$/, namespace }, ({ path }) => ({
        contents: `import "./${bot}"; export * from ${JSON.stringify(`./${path}`)};`,
        resolveDir: repository,
      }));
    },
  };
}
