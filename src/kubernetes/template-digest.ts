// Tells whether two pod templates differ by more than a restart.
import { canonicalJson, digestOfText, shortDigest } from "../core/json/digest.ts";
import { type JsonObject, listAt, mapAt, textAt } from "../core/json/json.ts";
import { rolloutHash } from "./argo-rollout.ts";
import { withoutHash } from "./history.ts";

/** Annotations and variables that kubectl, Helm charts and Reloader change only to have the pods replaced. */
const onlyRestarts = /restart(?:ed)?[-_]?at|checksum|[-/]hash$|reloade[dr]|redeploy|rollme|timestamp/i;

/** The same text for ReplicaSets that start the same pods. A rollback from one to the other changes nothing. */
export function podIdentity(set: JsonObject): string {
  const template = withoutHash(mapAt(set, "spec", "template"));
  const annotations = Object.entries(mapAt(template, "metadata", "annotations"));
  const { [rolloutHash]: _, ...labels } = mapAt(template, "metadata", "labels");
  const containers = listAt(template, "spec", "containers").map((item) => ({
    ...mapAt(item),
    env: listAt(item, "env").filter((variable) => !textAt(variable, "name").startsWith("STAKATER_")),
  }));
  return canonicalJson({
    labels,
    annotations: Object.fromEntries(annotations.filter(([key]) => !onlyRestarts.test(key))),
    spec: { ...mapAt(template, "spec"), containers },
  });
}

/** The same for a Deployment and for the ReplicaSet of its template. */
export const templateDigest = (holder: JsonObject): string => shortDigest(digestOfText(podIdentity(holder)));
