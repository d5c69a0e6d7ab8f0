// The lifecycle of a change to a Helm release.

import { canonicalJson } from "../../core/json/digest.ts";
import type { Json } from "../../core/json/json.ts";
import { type ReleaseChange, releaseIn } from "../../core/records/helm.ts";
import { changedObjects, type Plan } from "../../core/records/plan.ts";
import type { ChangeKind } from "./kind.ts";
import { lineDrift } from "./line-drift.ts";
import { unconfirmedOrUnknown } from "./restored-ends.ts";

export const releaseKind: ChangeKind<ReleaseChange> = {
  // Helm applies the unchanged objects too, and would overwrite what another request writes during its hooks.
  alsoLocks: (change) => [...changedObjects([change]), ...change.unchanged],
  buttons: () => null,
  cancelLabel: () => null,
  onCancel: () => ({ does: "end-watch" }),
  canBeSuperseded: true,
  mayReopenAfterRestore: false,
  endAfterRestore: unconfirmedOrUnknown,
  maySendAgain: () => false,
  recoversDuringHalt: () => false,
  goalAwaitsPerson: () => false,
  goalIfUnwatched: () => "unconfirmed",
  isRepeatable: ({ action }) => action === "test",
  comparedContent,
  isReachedBy,
  drift: lineDrift,
  driftCauses: () => [],
};

function comparedContent(change: ReleaseChange): Json {
  const { cluster, namespace, name, action, from, fingerprint, chart, keepsHistory, skipsHooks } = change;
  const flags = [keepsHistory === true, skipsHooks === true];
  return [cluster, namespace, name, action, from.uid, fingerprint, chart?.digest ?? null, flags];
}

function isReachedBy(wanted: Plan, done: Plan): boolean {
  const [asked, left] = [releaseIn(wanted.changes), releaseIn(done.changes)];
  if (asked === undefined || left === undefined || left.action === "test") return false;
  // An uninstallation has the fingerprint of what it removes.
  if (left.action === "uninstall" || asked.action === "uninstall")
    return canonicalJson(comparedContent(left)) === canonicalJson(comparedContent(asked));
  // Two versions of a chart may render the same.
  return left.fingerprint === asked.fingerprint && left.chart?.digest === asked.chart?.digest;
}
