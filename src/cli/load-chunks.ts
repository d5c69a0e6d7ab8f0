// Shortens the start of the built program, whose chunks import each other a thousand times.
// For each import, Node would look for the file and read its package.json.
import { registerHooks } from "node:module";

/** The build writes all chunks into this folder. */
const folder = new URL("..", import.meta.url).href;
const chunkName = /^\.\/chunk-\w+\.js$/;

/** Runs `load`, and meanwhile tells Node where each chunk is. */
export async function loadChunks<T>(load: () => Promise<T>): Promise<T> {
  if (import.meta.url.endsWith(".ts")) return load();
  const hooks = registerHooks({
    resolve: (specifier, context, next) =>
      chunkName.test(specifier) && context.parentURL?.startsWith(`${folder}chunk-`)
        ? { url: folder + specifier.slice(2), format: "module", shortCircuit: true }
        : next(specifier, context),
  });
  try {
    return await load();
  } finally {
    hooks.deregister();
  }
}
