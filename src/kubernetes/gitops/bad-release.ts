// Tells from a render of an app's source whether it may still have a release that was rolled back. In doubt, it may.

import type { JsonObject } from "../../core/json/json.ts";
import { editsBetween, editsByManifest, valueAt } from "../edits.ts";
import { withLiveVariables } from "./live-variables.ts";

/** `bad` and `good` are the workload before and after the rollback. One value that is left of the bad release is enough. */
export function mayHaveRelease(
  rendered: JsonObject,
  { bad, good }: { readonly bad: JsonObject; readonly good: JsonObject },
): boolean {
  // Labels and annotations hold restarts and copies of the version, which a rollback by commit leaves alone.
  const undone = editsBetween(valueAt(bad, ["spec"]), valueAt(good, ["spec"]), ["spec"]).filter(
    ({ path }) => !path.includes("metadata"),
  );
  if (undone.length === 0) return true;

  // A variable from a Secret is taken to have the bad value, wherever that fits.
  const declared = withLiveVariables(rendered, bad, "keep placeholder");
  return undone.some(({ path, before, after }) => {
    const value = valueAt(declared, path);
    if (value === undefined) return after !== undefined;
    // The cluster's value also has the defaults that a manifest leaves out.
    return before !== undefined && editsByManifest(before, value, path).length === 0;
  });
}
