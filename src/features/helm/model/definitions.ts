// Plans the missing definitions of a chart's `crds` folders as a request before the installation.
// Until they exist, Helm can't render objects of their kinds, and templates that look for them render otherwise.

import { draft } from "../../../changes/drafts/change.ts";
import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { textAt } from "../../../core/json/json.ts";
import { collectionPath, type KubeObject } from "../../../core/kube/kube.ts";
import { distinctBy } from "../../../core/lists.ts";
import type { InstallableChart } from "../../../core/ports/helm.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import type { Draft, Invocation } from "../../../core/records/plan.ts";
import { hintOf, isRefusal, type Refusal, refuse, withHint } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";
import { toObjectRef } from "./objects.ts";
import type { ReleaseSite } from "./release.ts";

const skipHint = "If the cluster has what the chart's crds/ folder holds, add --skip-crds.";

/** Returns null if none is missing. One that exists stays as it is. */
export async function planDefinitions(
  site: ReleaseSite,
  chart: InstallableChart,
  installation: Invocation,
): Promise<Draft | Refusal | null> {
  const all = await chart.crds();
  if (isRefusal(all)) return withHint([skipHint, hintOf(all)], all);
  const unique = distinctBy(all, (crd) => `${textAt(crd, "kind")} ${textAt(crd, "metadata", "name")}`);
  const planned = await mapConcurrently(unique, 8, (crd) => createIfMissing(site, crd));
  const refusal = planned.find(isRefusal);
  if (refusal !== undefined) return withHint([skipHint, hintOf(refusal)], refusal);

  const changes = planned.filter((change): change is ObjectChange => change !== null);
  if (changes.length === 0) return null;
  const { name, version, repository, digest } = chart.pin;
  return draft({
    title: `Create ${counted(changes.length, "CustomResourceDefinition")} of chart ${name} ${version} for ${site.title}`,
    changes,
    goals: changes.map(({ object }) => ({ kind: "present", object })),
    undo: { kind: "none", because: "deleting a definition deletes all objects of its kind." },
    highlights: ["The installation follows as a request of its own, which needs its own approvals."],
    notes: [`They come from chart ${name} ${version} of ${repository}, ${digest}. No uninstallation removes them.`],
    followUp: installation,
    alsoDecidedAs: { verb: "apply", args: { cluster: site.cluster.info.name } },
  });
}

async function createIfMissing(site: ReleaseSite, body: KubeObject): Promise<ObjectChange | Refusal | null> {
  const object = await toObjectRef(site, body);
  if (isRefusal(object)) return object;
  const { kind, name } = object;
  if (kind.group !== "apiextensions.k8s.io")
    return refuse("wrong-kind", `The chart has ${kind.kind} ${name} in crds/, which is for definitions.`, "");

  const live = await site.cluster.read(object);
  if (live !== null) return isRefusal(live) ? live : null;
  const path = collectionPath(kind, null);
  const call = { method: "POST", path, query: {}, contentType: "application/json", body, guard: "create" } as const;
  return { kind: "object", object, operation: "create", call, before: null };
}
