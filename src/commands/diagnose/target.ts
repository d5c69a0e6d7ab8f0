// Whether a finding has to do with what was asked about.
import type { Finding } from "./finding.ts";
import { keyOf } from "./named.ts";
import type { World } from "./world.ts";

/** Its object or what it harms is the target or in it, or the target depends on that. */
export function isAbout(
  world: World,
  finding: Pick<Finding, "object" | "harmed"> & { readonly reach: ReadonlySet<string> },
) {
  const { target } = world;
  if (target === null) return true;
  const touched = [finding.object, ...finding.harmed];
  if (target.kind === "Namespace")
    return touched.some((one) => one.namespace === target.name || keyOf(one) === keyOf(target));
  const key = keyOf(target);
  if (finding.reach.has(key) || keyOf(finding.object) === key) return true;
  // Asked about a node: what harms its pods there.
  if (target.kind === "Node") return finding.harmed.some((harmed) => nodeOf(world, harmed) === target.name);
  return false;
}

function nodeOf(world: World, named: Finding["object"]): string {
  const pod = named.kind === "Pod" ? world.get(named) : undefined;
  const node = (pod?.spec as { readonly nodeName?: unknown } | undefined)?.nodeName;
  return typeof node === "string" ? node : "";
}
