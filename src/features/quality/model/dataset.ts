// Reads a dataset, which is the CronJob that validates it, and the labels and annotations that configure it.

import { at, textAt } from "../../../core/json/json.ts";
import { fullName, type Locator, type ObjectRef, typedName } from "../../../core/kube/kube.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import { qualityLabel, quarantinedAnnotation } from "../../../core/records/quality.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { target } from "../../../core/verbs/params.ts";
import { readLive } from "../../../kubernetes/live/live.ts";
import type { Dataset } from "./port.ts";
import { type Format, formats } from "./readers/report.ts";

export const maxAgeAnnotation = "countersign.dev/max-age";

export const datasetKinds = ["cronjobs.batch"];
export const datasetTarget = target({ kinds: datasetKinds, scope: "object", summary: "the CronJob of the dataset" });

export const shortName = ({ namespace, name }: Pick<Locator, "namespace" | "name">): string => `${namespace}/${name}`;

export const datasetAnnotation = ({ object }: Dataset, key: string): string =>
  textAt(object, "metadata", "annotations", key);

/** True if the annotation exists, whatever its value. */
export const isQuarantined = ({ object }: Dataset): boolean =>
  at(object, "metadata", "annotations", quarantinedAnnotation) !== undefined;

/** Shortens the text to one line, so that an annotation can't pass for a row or a command. */
export const quoted = (text: string): string =>
  `“${text.slice(0, 40).replace(/[\s`]+/g, " ")}${text.length > 40 ? "…" : ""}”`;

const isFormat = (text: string): text is Format => Object.hasOwn(formats, text);

export function resultFormat({ object, ref }: Dataset): Format | Refusal {
  const label = at(object, "metadata", "labels", qualityLabel);
  if (typeof label !== "string")
    return refuse(
      "bad-argument",
      `${fullName(ref)} is not a dataset: it has no label ${qualityLabel}.`,
      "List of datasets: `/ops quality`",
    );
  if (isFormat(label)) return label;
  return refuse(
    "bad-argument",
    `The label ${qualityLabel} of ${shortName(ref)} is ${quoted(label)}. It must be one of ${Object.keys(formats).join(", ")}.`,
    `To see it: \`/ops describe ${typedName(ref)}\``,
  );
}

export async function readDataset(clusters: Clusters, ref: ObjectRef): Promise<Dataset | Refusal> {
  const live = await readLive(clusters, ref);
  const format = isRefusal(live) ? live : resultFormat(live);
  return isRefusal(format) ? format : live;
}
