// Gives back the memory that only the start needed.
import { flushCompileCache } from "node:module";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** Commands that waited for the start go first. */
const afterMs = 1_000;

export function settleSoon(): void {
  setTimeout(() => {
    // Node would write it only at a proper exit, and hold it in memory until then.
    flushCompileCache();
    shrinkHeap();
  }, afterMs).unref();
}

/** Loading grows the young generation to 30 MB. One pause of some 50 ms frees it. */
function shrinkHeap(): void {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("globalThis.gc") as NodeJS.GCFunction | undefined;
  // With a flag set, V8 would reject the compile cache.
  setFlagsFromString("--no-expose-gc");
  collect?.({ type: "major", execution: "sync", flavor: "last-resort" });
}
