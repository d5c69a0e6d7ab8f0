// Describes a change of a Helm release for the policy and the digest.

import { fullName } from "../core/kube/kube.ts";
import { formatRun, type ReleaseChange } from "../core/records/helm.ts";
import type { PreviewedChange } from "../core/records/object-change.ts";
import { displayedChange } from "../core/records/plan.ts";
import { visible } from "../core/text/visible.ts";
import type { ChangeView } from "./change-view.ts";
import { operationLabel } from "./format.ts";
import { fieldLines, objectView } from "./object.ts";

/** What is done to the release, apart from its objects. */
export function releaseMeaning(change: ReleaseChange) {
  const { cluster, namespace, name, action, from, base, set, fingerprint, chart, keepsHistory, skipsHooks } = change;
  const pinned = chart === undefined ? {} : { chart: { ...chart } };
  const flags = { ...(keepsHistory && { keepsHistory }), ...(skipsHooks && { skipsHooks }) };
  return { kind: "release", cluster, namespace, name, action, from, base, set, fingerprint, ...pinned, ...flags };
}

export const chartLines = ({ chart }: ReleaseChange): readonly string[] =>
  chart === undefined ? [] : [`chart ${chart.name} ${chart.version} from ${chart.repository}, ${chart.digest}`];

export const chartAndHookLines = (change: ReleaseChange): readonly string[] => [
  ...chartLines(change),
  ...change.hooks.map(({ object, events }) => visible(`hook ${events.join(", ")}: ${fullName(object)}`)),
];

export function releaseView(change: ReleaseChange): ChangeView {
  const { cluster, namespace, action, from, objects } = change;
  const name = `Helm release ${cluster}:${namespace}/${change.name}`;
  const exactName = action === "install" ? `${name} (new)` : `${name} (revision ${from.revision})`;
  const meaning = releaseMeaning(change);
  return {
    name,
    exactName,
    recorded: name,
    lock: name,
    typed: change.name,
    holdsSecrets: false,
    lines: () => [...chartAndHookLines(change), ...objects.flatMap(objectLines)],
    call: () => ({ content: meaning, summary: formatRun(change) }),
    places: ({ environmentOf }) => change.places.map((place) => ({ ...place, environment: environmentOf(cluster) })),
    content: (context) => ({ ...meaning, objects: objects.map((object) => objectView(object).content(context)) }),
    risks: () => [],
  };
}

export function objectLines(change: PreviewedChange): readonly string[] {
  return [`${operationLabel(change)} ${fullName(change.object)}`, ...fieldLines(change).map((line) => `  ${line}`)];
}

export function shownObjectChange(change: PreviewedChange): PreviewedChange {
  const { kind, object, operation, call, declaredFinalizers, liveLabels } = change;
  const { before, after } = displayedChange(change);
  const shown = { kind, object, operation, call, before, after, ...(liveLabels && { liveLabels }) };
  return declaredFinalizers === undefined ? shown : { ...shown, declaredFinalizers };
}

/** Helm reads the release itself, so a plan keeps only what people may see. */
export function shownReleaseChange(change: ReleaseChange): ReleaseChange {
  const hooks = change.hooks.map((hook) => ({ ...shownObjectChange(hook), events: hook.events }));
  return { ...change, objects: change.objects.map(shownObjectChange), hooks };
}
