// Finds what has changed in an object since a request wrote it, so that the card of its undo can say so.

import type { RequestId } from "../../../core/ids.ts";
import { mapAt } from "../../../core/json/json.ts";
import { kindTitle, type ObjectRef } from "../../../core/kube/kube.ts";
import type { PastApply } from "../../../core/ports/applied-releases.ts";
import type { SavedWrite } from "../../../core/records/applied-release.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { counted } from "../../../core/text/plural.ts";
import { listAltered } from "../../../kubernetes/compare-sent.ts";
import { fieldDifferences } from "../../../kubernetes/diff.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import { revert } from "../../../kubernetes/revert.ts";

export interface ChangedSince {
  readonly ref: ObjectRef;
  /** The paths whose later values the undo takes away, and those that it keeps. */
  readonly lost: readonly string[];
  readonly kept: readonly string[];
}

/** Each rollout changes these. */
const isRoutine = (path: string): boolean => /kubernetes\.io\/(?:revision|restartedAt)|daemonset\.template/.test(path);

export function findChangedSince({ operation, before, after }: SavedWrite, { ref, object }: Live): ChangedSince | null {
  const live = normalizeObject(object);
  // A new object may have been saved without the cluster's defaults.
  if (operation === "create") {
    const lost = listAltered(after, live, "same-length").filter((path) => !isRoutine(path) && !isAssigned(path));
    return lost.length === 0 ? null : { ref, lost, kept: [] };
  }

  const paths = (from: SavedWrite["after"]) => fieldDifferences(from, live).map(({ path }) => path);
  const since = paths(after).filter((path) => !isRoutine(path));
  const undone = paths(mapAt(revert({ before, after, live })));
  const isUndone = (path: string): boolean => undone.some((other) => path.startsWith(other) || other.startsWith(path));
  return since.length === 0
    ? null
    : { ref, lost: since.filter(isUndone), kept: since.filter((path) => !isUndone(path)) };
}

/** These differ between a dry run and the write. */
const isAssigned = (path: string): boolean => /clusterIP|odePort$/.test(path);

const maxObjects = 5;

export function formatChangedSince(past: PastApply, changed: readonly ChangedSince[]): readonly string[] {
  const lines = changed.flatMap(({ ref, lost, kept }) => {
    const title = `${kindTitle(ref.kind)} ${ref.name}`;
    return [
      ...(lost.length > 0 ? [`Changed since, and undone too: ${title} at ${formatList(lost, 3)}.`] : []),
      ...(kept.length > 0 ? [`Changed since, and left: ${title} at ${formatList(kept, 3)}.`] : []),
    ];
  });
  const more = lines.length > maxObjects ? [`And ${counted(lines.length - maxObjects, "more such change")}.`] : [];
  return [...formatLater(past.release.name, past.later), ...lines.slice(0, maxObjects), ...more];
}

function formatLater(release: string, later: readonly (RequestId | null)[]): readonly string[] {
  if (later.length === 0) return [];
  const names = later.map((id) => id ?? "a private request");
  return [`This is not the newest change of release ${release}: ${formatList(names, 4)} came after it.`];
}
