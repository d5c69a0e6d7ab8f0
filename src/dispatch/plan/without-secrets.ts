// Adds to a plan the copies of its objects that people may see, with secret values hidden.

import { withOnlyShownFields } from "../../changes/commit.ts";
import { shownReleaseChange } from "../../changes/release.ts";
import { isJsonObject, type Json } from "../../core/json/json.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { findCommit } from "../../core/records/git.ts";
import { releaseIn } from "../../core/records/helm.ts";
import { objectChanges, type Plan, withObjects } from "../../core/records/plan.ts";

/** A Secret's values are hidden in all objects of the plan. The digest covers the real objects. */
export function withoutSecrets(plan: Plan, clusters: Clusters): Plan {
  // A release is the only change of its plan.
  const release = releaseIn(plan.changes);
  if (release !== undefined) return { ...plan, changes: [shownReleaseChange(release)] };
  if (findCommit(plan.changes) === undefined) return withObjectsShown(plan, clusters);
  const changes = plan.changes.map((change) => (change.kind === "commit" ? withOnlyShownFields(change) : change));
  return withObjectsShown({ ...plan, changes }, clusters);
}

function withObjectsShown(plan: Plan, clusters: Clusters): Plan {
  const objects = objectChanges(plan.changes);
  const all: readonly Json[] = objects.flatMap(({ before, after }) => [before, after]);
  const names = new Set(objects.map((change) => change.object.cluster));
  const shown = [...names].reduce((values, name) => clusters.get(name)?.hide(values) ?? values, all);
  if (shown === all) return plan;
  const changes = withObjects(plan.changes, (change) => {
    const [before, after] = shown.slice(2 * objects.indexOf(change));
    const isSame = before === change.before && after === change.after;
    return isSame ? change : { ...change, shown: { before: objectOf(before), after: objectOf(after) } };
  });
  return { ...plan, changes };
}

const objectOf = (value: Json | undefined) => (isJsonObject(value) ? value : null);
