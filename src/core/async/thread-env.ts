// Builds a minimal environment for worker threads that parse untrusted input.
// The process's own environment holds tokens.
import { getCompileCacheDir } from "node:module";

/**
 * Passes only Node's compile cache, if there is one. Without it, each start from the sources compiles the modules
 * again.
 */
export function threadEnv(): Record<string, string> {
  const cache = getCompileCacheDir();
  return cache === undefined ? {} : { NODE_COMPILE_CACHE: cache };
}
