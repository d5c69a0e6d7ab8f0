// Answers this process's name lookups from a table, so that no test asks a real resolver.
import dns from "node:dns";
import { isIP } from "node:net";
import type { TestContext } from "node:test";

type Done = (error: Error | null, address?: unknown, family?: number) => void;

/** Other names are not found. For `silent`, no answer ever comes. */
export function useNames(t: TestContext, names: Readonly<Record<string, readonly string[] | "silent">>): void {
  t.mock.method(dns, "lookup", (name: string, options: { readonly all?: boolean }, done: Done) => {
    const known = isIP(name) === 0 ? names[name] : [name];
    if (known === "silent") return;
    const found = (known ?? []).map((address) => ({ address, family: isIP(address) }));
    process.nextTick(() => {
      if (found[0] === undefined) done(Object.assign(new Error("not found"), { code: "ENOTFOUND" }));
      else if (options.all === true) done(null, found);
      else done(null, found[0].address, found[0].family);
    });
  });
}
