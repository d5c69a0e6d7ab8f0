// Tells whether a pod's readiness says anything about its programs.
import { at, type Json, listAt } from "../../core/json/json.ts";

/** A container without a readiness probe is ready from its start, even if it is about to exit. Takes a pod or a template. */
export const lacksReadinessProbe = (pod: Json): boolean =>
  listAt(pod, "spec", "containers").some((container) => at(container, "readinessProbe") === undefined);
