// Prepares the heap for a long run: frees what only the start needed, and keeps optimized code.
import { flushCompileCache } from "node:module";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** The delay lets commands that waited for start-up run first. */
const delayMs = 1_000;

export function prepareHeapLater(): void {
  setTimeout(() => {
    // Otherwise Node would write the cache only at a clean exit, and hold it in memory until then.
    flushCompileCache();
    shrinkHeap();
    retainHiddenClasses();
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

/**
 * V8 drops a hidden class that no object had in three full collections, and with it all code that was optimized for it.
 * A change's objects are short-lived, so a busy bot would compile the same functions again and again.
 * This comes after the start, since V8 rejects the compile cache once a flag is set.
 */
function retainHiddenClasses(): void {
  setFlagsFromString("--retain-maps-for-n-gc=100");
}
