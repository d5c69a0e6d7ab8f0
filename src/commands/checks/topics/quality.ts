// Routine check that finds datasets whose quality gate is closed, by the same rules as `quality`.

import { fullName, typedName } from "../../../core/kube/kube.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { Check, Verdict } from "../../../core/verbs/check.ts";
import { type DatasetStatus, findDatasets } from "../../../features/quality/model/find.ts";
import { inClusters } from "../../../kubernetes/live/in-clusters.ts";
import { shortName } from "../findings/fixes.ts";

export const quality: Check = {
  name: "quality",
  set: "daily",
  run: inClusters(async ({ ports, scope }) => {
    const denied = ports.checks.denies("quality", [scope]);
    if (denied !== null) return [{ unchecked: denied }];
    const found = await findDatasets(ports, scope);
    if (isRefusal(found)) return [{ unchecked: found.message }];
    return [...found.gaps.map((unchecked) => ({ unchecked })), ...found.statuses.map(datasetVerdict)];
  }),
};

function datasetVerdict({ dataset: { ref }, gate: { state, message } }: DatasetStatus): Verdict {
  const key = fullName(ref);
  if (state === "passed") return { key, problem: null };
  if (state === "unknown" || state === "running") return { unchecked: `Dataset ${shortName(ref)}: ${message}` };
  const fix =
    state === "stale" || state === "no result"
      ? { label: "Validate", command: `validate ${typedName(ref)}` }
      : { label: "Show", command: `quality ${typedName(ref)}` };
  const sentence = `The gate of the dataset ${shortName(ref)} is closed. ${message.slice(0, -1)}`;
  return { key, problem: { message: sentence, isFailing: state !== "quarantined", how: state, fix } };
}
