// Tells whether an object already has the values of a change.

import type { KubeObject } from "../core/kube/kube.ts";
import type { PreviewedChange } from "../core/records/object-change.ts";
import { fieldDifferences } from "../kubernetes/diff.ts";

/** Whether the object has every value that the change would write. null: there is no such object. */
export function isChangeApplied({ before, after }: PreviewedChange, object: KubeObject | null): boolean {
  if (after === null || object === null) return after === object;
  const written = fieldDifferences(before ?? {}, after).filter(({ path }) => !path.endsWith(changeCause));
  const differing = fieldDifferences(after, object).filter((diff) => before !== null || diff.before !== undefined);
  return (
    written.length > 0 &&
    !differing.some(({ path }) => written.some((diff) => isWithin(path, diff.path) || isWithin(diff.path, path)))
  );
}

const changeCause = '["kubernetes.io/change-cause"]';

const isWithin = (path: string, outer: string): boolean =>
  path.startsWith(outer) && ["", ".", "["].includes(path.charAt(outer.length));
