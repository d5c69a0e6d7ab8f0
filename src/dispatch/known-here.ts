// While a new version is rolled out, replicas of two versions share one store: each takes only what it knows.
import type { Request } from "../core/records/request.ts";
import type { Deps } from "./deps.ts";
import { verbOf } from "./hooks.ts";

/** What a newer version planned is that version's to carry out; null where this one knows it. */
export function notKnownHere(deps: Pick<Deps, "verbs" | "features">, { invocation, plan }: Request): string | null {
  const action = verbOf(deps, invocation.verb);
  if (action !== undefined && plan.schema <= (action.schema ?? 1)) return null;
  return `waiting for a replica of another version: this one does not know this “${invocation.verb}”`;
}
