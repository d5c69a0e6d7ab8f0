// Recognises a change that only keeps a GitOps app from deploying.

import type { Json, JsonObject } from "../core/json/json.ts";
import { fieldDifferences } from "../kubernetes/diff.ts";

/** Whether the change only suspends an app or an ApplicationSet, or withdraws a sync. */
export function onlyStopsSyncing(before: JsonObject | null, after: JsonObject | null): boolean {
  if (before === null || after === null) return false;
  const stopChecks: Readonly<Record<string, (value: Json | undefined) => boolean>> = {
    operation: (value) => value === undefined,
    "spec.suspend": (value) => value === true,
    "spec.syncPolicy.automated": (value) => value === undefined,
    "spec.syncPolicy.automated.enabled": (value) => value === false,
  };
  return fieldDifferences(before, after).every(({ path, before: oldValue, after: newValue }) =>
    /^spec\.ignoreApplicationDifferences(\[\d+\])?$/.test(path)
      ? oldValue === undefined
      : stopChecks[path]?.(newValue) === true,
  );
}
