// Finds Helm releases that failed or are stuck, so that the next upgrade starts from a bad state or is refused.
import { textAt } from "../../../core/json/json.ts";
import type { Cause } from "../cause.ts";
import { nameOf } from "../named.ts";

export const helmRelease: Cause = {
  slug: "helm-release-unfinished",
  layer: "delivery",
  isRisk: true,
  means:
    "The last install or upgrade by Helm failed or was broken off. Helm may refuse the next one: “another operation is in progress”.",
  shownBy: "The status that Helm keeps on the release's newest Secret.",
  fix: "Roll the release back with Helm, or upgrade it again.",
  find: (world) =>
    world.helmReleases.map(({ namespace, name, revision }) => {
      const isFirst = revision <= 1;
      const paste = isFirst
        ? `helm uninstall ${name} --namespace ${namespace}`
        : `helm rollback ${name} --namespace ${namespace}`;
      return {
        object: { kind: "Secret", namespace, name: `sh.helm.release.v1.${name}.v${revision}` },
        since: null,
        harmed: ["Deployment", "StatefulSet", "DaemonSet"]
          .flatMap(world.all)
          .filter((one) => textAt(one, "metadata", "annotations", releaseAnnotation) === name)
          .map(nameOf),
        says: `Helm's ${isFirst ? "install" : "last upgrade"} of ${name} did not finish`,
        evidence: [{ says: `Revision ${revision} of ${name} has failed or is still pending.`, weight: 55 }],
        next: [{ kind: "edit", says: isFirst ? "To start anew:" : "To go back to the one before:", paste }],
      };
    }),
};

export const releaseAnnotation = "meta.helm.sh/release-name";
