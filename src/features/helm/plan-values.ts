// Plans the upgrade of a release's present chart with the values that make some edits.

import { fullName } from "../../core/kube/kube.ts";
import type { ChartRepository } from "../../core/ports/chart-repositories.ts";
import { helmUpgradeVerb, type ReleaseChange, releaseIn } from "../../core/records/helm.ts";
import type { Change, Draft } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { isApplied } from "../../kubernetes/edits.ts";
import { changedImages } from "../../kubernetes/find-images.ts";
import { isSameImage } from "../../kubernetes/images.ts";
import type { HelmEdit, OwningRelease } from "./edit.ts";
import { asSetting, findValues, type TrialRender } from "./find-values.ts";
import { planUpgrade } from "./model/upgrade.ts";

export interface ValuesOptions {
  readonly repositories: readonly ChartRepository[];
  readonly approved: readonly Change[];
}

export interface PlannedUpgrade extends Draft {
  readonly changes: readonly [ReleaseChange];
}

export const isInRelease = ({ declared }: OwningRelease, { edits }: HelmEdit): boolean =>
  edits.fields.every((field) => isApplied(declared, field));

export const makeTrialRender =
  ({ helm, newest }: OwningRelease, repositories: readonly ChartRepository[]): TrialRender =>
  (assignments) =>
    helm.render(newest, { assignments, version: undefined, repositories, approved: undefined, isTrial: true });

export async function planValues(
  found: OwningRelease,
  edit: HelmEdit,
  options: ValuesOptions,
): Promise<PlannedUpgrade | Refusal> {
  const approved = releaseIn(options.approved);
  // The digest covers the render of the approved values, so they need no second search.
  const approvedAssignments = approved?.from.uid === found.newest.uid ? approved.assignments : undefined;
  const mayChangeNothing = isInRelease(found, edit);
  const assignments = mayChangeNothing
    ? []
    : (approvedAssignments ?? (await findValues(found, edit, makeTrialRender(found, options.repositories))));
  if (isRefusal(assignments)) return assignments;
  const settings = assignments.map(asSetting);
  const args = { release: found.newest.name, namespace: found.newest.namespace, cluster: edit.live.ref.cluster };
  const values = { settings, applied: settings, overridden: [], assignments };
  const planned = await planUpgrade(found, { ...options, ...values, args, mayChangeNothing, mayCopyValues: true });
  if (isRefusal(planned)) return planned;
  const change = releaseIn(planned.changes);
  if (change === undefined) throw new Error("an upgrade was planned without its release");
  return (
    checkImages(found, edit, change) ?? {
      decidedAs: { verb: helmUpgradeVerb, args },
      ...planned,
      changes: [{ ...change, mayCopyValues: true }],
    }
  );
}

/** An upgrade reverts every manual change. A manually changed image is a hot fix, which nobody expects to lose. */
function checkImages(found: OwningRelease, { edits }: HelmEdit, { objects }: ReleaseChange): Refusal | null {
  const isAskedFor = (image: string): boolean =>
    edits.fields.some(({ after }) => typeof after === "string" && isSameImage(after, image));
  for (const change of objects) {
    const unexpectedImage = [...changedImages(change).values()].find((image) => !isAskedFor(image));
    if (unexpectedImage === undefined) continue;
    return refuse(
      "unsupported-strategy",
      `The upgrade of ${found.title} would also give ${fullName(change.object)} the image ${unexpectedImage}.`,
      `If it runs a hot fix, put that into the release first, by \`/ops set image TARGET CONTAINER=IMAGE --via helm\`. Or name the values yourself: \`/ops helm upgrade ${found.words} --set KEY=VALUE\``,
    );
  }
  return null;
}
