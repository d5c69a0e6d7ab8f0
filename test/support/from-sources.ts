// How a test starts a program of this repository from its sources, at the least cost.
import { compileCache, memoryFlags } from "../runner/node-settings.ts";

/**
 * Node's arguments, with the flags of the test processes. Node keeps a compile cache for each set of flags, so only with these
 * does the program find its modules compiled. It also collects less garbage.
 */
export const nodeArgs = (...args: readonly string[]): readonly string[] => [...memoryFlags, ...args];

/** The same for a shell, before the program's file. It needs no variable of the test's environment. */
export const nodeCommand = `env NODE_COMPILE_CACHE='${compileCache.NODE_COMPILE_CACHE}' '${process.execPath}' ${memoryFlags.join(" ")}`;
