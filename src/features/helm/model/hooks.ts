// Finds the hooks that a Helm run executes, and the objects that Helm deletes to make room for them.

import { textAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import type { ReleaseContent } from "../../../core/ports/helm.ts";
import type { ReleaseChange } from "../../../core/records/helm.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { previewChange, previewDeletion, toObjectRef } from "./objects.ts";
import type { ReleaseSite } from "./release.ts";

export type Hooks = ReleaseChange["hooks"];

export async function findHooks(
  site: ReleaseSite,
  content: ReleaseContent,
  action: ReleaseChange["action"],
): Promise<Hooks | Refusal> {
  const step = action === "uninstall" ? "delete" : action;
  const hooks: Hooks[number][] = [];
  for (const hook of content.hooks) {
    const events = hook.events.filter((event) => [step, `pre-${step}`, `post-${step}`].includes(event));
    if (events.length === 0) continue;
    const object = await toObjectRef(site, hook.object);
    if (isRefusal(object)) return object;
    hooks.push({ ...previewChange(object, null, hook.object), events });
  }
  return hooks;
}

/** Helm does not ask whose object has a hook's name. So the policy is asked about its deletion, with its own labels. */
export async function findReplaced(
  { cluster }: ReleaseSite,
  hooks: Hooks,
): Promise<readonly PreviewedChange[] | Refusal> {
  const replaced = new Map<string, PreviewedChange>();
  for (const hook of hooks) {
    const live = await cluster.read(hook.object);
    if (isRefusal(live)) return live;
    if (live === null) continue;
    if (!replacesNamesake(hook))
      return refuse(
        "target-refuses",
        `${fullName(hook.object)} exists, and the chart has a hook of that name that does not replace it.`,
        "Delete that object first, or run Helm in a terminal.",
      );
    replaced.set(fullName(hook.object), previewDeletion(hook.object, live));
  }
  return [...replaced.values()];
}

/** Source: helm pkg/action/hooks.go. */
function replacesNamesake({ object, after }: PreviewedChange): boolean {
  const policy = textAt(after, "metadata", "annotations", "helm.sh/hook-delete-policy");
  return object.kind.kind !== "CustomResourceDefinition" && (policy === "" || /before-hook-creation/i.test(policy));
}

export function hookRisk({ object, events }: Hooks[number]): RiskFact {
  const message = `Helm runs ${object.kind.kind} ${object.name} as a ${events.join(" and ")} hook, replacing any of that name.`;
  return { kind: "runs-code", level: "medium", says: message, object: fullName(object) };
}
