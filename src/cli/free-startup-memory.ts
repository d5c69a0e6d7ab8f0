// Frees the memory that was needed only during start-up.
import { flushCompileCache } from "node:module";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** The delay lets commands that waited for start-up run first. */
const delayMs = 1_000;

export function scheduleMemoryRelease(): void {
  setTimeout(() => {
    // Otherwise Node would write the cache only at a clean exit, and hold it in memory until then.
    flushCompileCache();
    shrinkHeap();
  }, delayMs).unref();
}

/** Loading grows the young generation to 30 MB. One pause of some 50 ms frees it. */
function shrinkHeap(): void {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("globalThis.gc") as NodeJS.GCFunction | undefined;
  // With a flag set, V8 would reject the compile cache.
  setFlagsFromString("--no-expose-gc");
  collect?.({ type: "major", execution: "sync", flavor: "last-resort" });
}
