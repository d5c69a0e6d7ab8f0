// The environment of a thread that reads strangers' input: nothing of the process's, which holds tokens.
import { getCompileCacheDir } from "node:module";

/** Only where Node keeps compiled modules, if it does: without that, each start from the sources strips and compiles them anew. */
export function threadEnv(): Record<string, string> {
  const cache = getCompileCacheDir();
  return cache === undefined ? {} : { NODE_COMPILE_CACHE: cache };
}
