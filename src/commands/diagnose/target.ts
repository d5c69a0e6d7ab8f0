// Decides whether a finding is relevant to the target of the diagnosis.
import type { Finding } from "./finding.ts";
import { keyOf } from "./named.ts";
import type { World } from "./world.ts";

/** True if the finding's object or an affected object is the target, is in it, or is something that it depends on. */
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
  // For a node, findings that affect its pods count.
  if (target.kind === "Node") return finding.harmed.some((harmed) => nodeOf(world, harmed) === target.name);
  return false;
}

function nodeOf(world: World, named: Finding["object"]): string {
  const pod = named.kind === "Pod" ? world.get(named) : undefined;
  const node = (pod?.spec as { readonly nodeName?: unknown } | undefined)?.nodeName;
  return typeof node === "string" ? node : "";
}
