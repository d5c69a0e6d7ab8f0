// Plans the installation of a rendered chart: its objects, its hooks, its namespace, and what Helm takes over.

import { draft } from "../../../changes/drafts/change.ts";
import { fullName, type ObjectRef } from "../../../core/kube/kube.ts";
import type { InstallableChart, RenderedInstall } from "../../../core/ports/helm.ts";
import { helmUninstallVerb } from "../../../core/records/helm.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import type { Draft, Undo } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { assignedValues } from "../../../kubernetes/helm-values.ts";
import { findHooks, findReplaced } from "./hooks.ts";
import { planNamespace } from "./namespaces.ts";
import { belongsTo, formatObjects, previewTouchedObjects } from "./objects.ts";
import type { ReleaseSite } from "./release.ts";
import { planRun } from "./run.ts";
import type { MergedSettings } from "./set-values.ts";
import { formatValues, overriddenLines } from "./upgrade.ts";

interface Installation {
  readonly chart: InstallableChart;
  readonly values: MergedSettings;
  readonly createNamespace: boolean;
}

/** Not `already-so`: the release that exists may be anything. */
export function checkNameFree({ name, namespace, cluster, history, title, words }: ReleaseSite): Refusal | null {
  const [newest] = history;
  if (newest === undefined) return null;
  if (newest.status !== "uninstalled")
    return refuse(
      "target-refuses",
      `${title} exists already, and is ${newest.status} at revision ${newest.revision}.`,
      `Choose another name, or change it with helm upgrade. Its state: \`/ops helm status ${words}\``,
    );
  return refuse(
    "target-refuses",
    `${title} was uninstalled, and its history still holds the name.`,
    `To bring it back: \`/ops helm rollback ${name} ${newest.revision} -n ${namespace} --cluster ${cluster.info.name}\`. To free the name: \`/ops helm uninstall ${words}\``,
  );
}

export async function planInstall(site: ReleaseSite, installation: Installation): Promise<Draft | Refusal> {
  const { chart, values } = installation;
  const next = await chart.render();
  if (isRefusal(next)) return next;
  const own = await previewTouchedObjects(site, { old: { objects: [], isServerSide: false }, next });
  if (isRefusal(own)) return own;
  const hooks = await findHooks(site, next, "install");
  if (isRefusal(hooks)) return hooks;

  const adopted = own.filter(({ before }) => before !== null).map(({ object }) => object);
  const replaced = (await checkAdoptable(site, adopted)) ?? (await findReplaced(site, hooks));
  if (isRefusal(replaced)) return replaced;
  const namespace = await planNamespace(site, [...own, ...hooks], installation.createNamespace);
  if (isRefusal(namespace)) return namespace;

  const { assignments } = values;
  const { fingerprint, randomLines } = next;
  const run = await planRun(
    site,
    {
      action: "install",
      base: 0,
      set: assignedValues({}, assignments),
      assignments,
      chart: chart.pin,
      fingerprint,
      randomLines,
    },
    { objects: [...namespace, ...replaced, ...own], hooks },
  );
  if (isRefusal(run)) return run;

  return draft({
    ...run.parts,
    title: `Install chart ${next.chart} as ${site.title}${formatValues(values)}`,
    undo: buildUndo(site, { adopted, replaced, namespace }),
    highlights: [...overriddenLines(values), ...highlights(next, adopted)],
    alsoDecidedAs: { verb: "apply", args: { cluster: run.change.cluster, namespace: site.namespace } },
  });
}

/** Helm takes over only what a release of the same name has left. */
async function checkAdoptable(site: ReleaseSite, existing: readonly ObjectRef[]): Promise<Refusal | null> {
  for (const object of existing) {
    const live = await site.cluster.read(object);
    if (isRefusal(live)) return live;
    if (live !== null && !belongsTo(live, site))
      return refuse(
        "target-refuses",
        `${fullName(object)} exists and does not belong to a release ${site.name} in ${site.namespace}, so Helm would not install.`,
        "Choose another name for the release, or delete that object first.",
      );
  }
  return null;
}

function highlights({ randomKeys }: RenderedInstall, adopted: readonly ObjectRef[]): readonly string[] {
  const lines: string[] = [];
  if (adopted.length > 0)
    lines.push(`Helm takes over what is left under this release's name: ${formatObjects(adopted)}.`);
  if (randomKeys.length > 0)
    lines.push(
      `The chart draws these keys of its Secrets at random when it is installed: ${formatList(randomKeys, 5)}.`,
    );
  return lines;
}

interface Earlier {
  readonly adopted: readonly ObjectRef[];
  readonly replaced: readonly PreviewedChange[];
  readonly namespace: readonly PreviewedChange[];
}

function buildUndo({ name, namespace, cluster }: ReleaseSite, earlier: Earlier): Undo {
  if (earlier.adopted.length + earlier.replaced.length > 0)
    return { kind: "none", because: "an uninstallation would not restore the objects that exist now." };

  const stays = earlier.namespace.length > 0 ? "Its namespace, and what Helm keeps, stay" : "What Helm keeps stays";
  return {
    kind: "command",
    invocation: { verb: helmUninstallVerb, args: { release: name, cluster: cluster.info.name, namespace } },
    says: `Uninstall it. ${stays}`,
  };
}
