// Checks that this replica's version knows a request's verb, since two versions share the store during an upgrade.
import type { Request } from "../core/records/request.ts";
import type { Deps } from "./deps.ts";
import { verbOf } from "./hooks.ts";

/** Returns why the request must wait for another version, or null if this one can run it. */
export function versionMismatch(deps: Pick<Deps, "verbs" | "features">, { invocation, plan }: Request): string | null {
  const action = verbOf(deps, invocation.verb);
  if (action !== undefined && plan.schema <= (action.schema ?? 1)) return null;
  return `waiting for a replica of another version: this one does not know this “${invocation.verb}”`;
}
