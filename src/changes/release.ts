// Describes a change of a Helm release for cards, the policy and the digest.

import { fullName } from "../core/kube/kube.ts";
import type { ReleaseChange } from "../core/records/helm.ts";
import type { PreviewedChange } from "../core/records/object-change.ts";
import { shownOf } from "../core/records/plan.ts";
import { visible } from "../core/text/visible.ts";
import type { ChangeView } from "./change-view.ts";
import { operationLabelOf } from "./format.ts";
import { objectView } from "./object.ts";

export function releaseView(change: ReleaseChange): ChangeView {
  const { cluster, namespace, action, from, base, set, fingerprint, objects, hooks, chart } = change;
  const name = `Helm release ${cluster}:${namespace}/${change.name}`;
  const exactName = `${name} (revision ${from.revision})`;
  const pinned = chart === undefined ? {} : { chart: { ...chart } };
  const meaning = {
    kind: "release",
    cluster,
    namespace,
    name: change.name,
    action,
    from,
    base,
    set,
    fingerprint,
    ...pinned,
  };
  const source =
    chart === undefined ? [] : [`chart ${chart.name} ${chart.version} from ${chart.repository}, ${chart.digest}`];
  const diff = () => [...objects, ...hooks].map((one) => objectView(one).diff()).join("\n");
  const lines = () => [
    ...source,
    ...hooks.map(({ object, events }) => visible(`hook ${events.join(", ")}: ${fullName(object)}`)),
    ...objects.flatMap(objectLines),
  ];
  return {
    name,
    exactName,
    recorded: name,
    lock: name,
    typed: change.name,
    holdsSecrets: false,
    diff,
    lines,
    card: () => ({ kind: "lines", title: exactName, lines: lines() }),
    text: () => [exactName, ...source, diff()].join("\n"),
    json: () => ({
      ...meaning,
      objects: objects.map((one) => objectView(one).json()),
      hooks: hooks.map((one) => objectView(one).json()),
    }),
    call: () => ({ content: meaning, says: `helm ${action} at revision ${from.revision}` }),
    places: ({ environmentOf }) => change.places.map((place) => ({ ...place, environment: environmentOf(cluster) })),
    content: (under) => ({ ...meaning, objects: objects.map((one) => objectView(one).content(under)) }),
    risks: () => [],
  };
}

export function objectLines(change: PreviewedChange): readonly string[] {
  const told = objectView(change).card();
  const fields = told.kind === "lines" ? told.lines : [];
  return [`${operationLabelOf(change)} ${fullName(change.object)}`, ...fields.map((line) => `  ${line}`)];
}

export function onlyShown(change: PreviewedChange): PreviewedChange {
  const { kind, object, operation, call } = change;
  const { before, after } = shownOf(change);
  return { kind, object, operation, call, before, after };
}

/** Helm reads the release itself, so a plan keeps only what people may see. */
export function asShown(change: ReleaseChange): ReleaseChange {
  const hooks = change.hooks.map((hook) => ({ ...onlyShown(hook), events: hook.events }));
  return { ...change, objects: change.objects.map(onlyShown), hooks };
}
