// Finds failed or stuck Helm releases for a diagnosis, from the labels of their release Secrets.
import { textAt } from "../../../core/json/json.ts";
import type { KubeTable } from "../../../core/ports/clusters.ts";
import { releaseAnnotation } from "../causes/helm-release.ts";
import { nameOf } from "../named.ts";
import type { Gathering } from "./gathering.ts";

/** A few releases are enough in a namespace that has many. */
const maxReleases = 3;

export async function gatherHelmReleases(gathering: Gathering): Promise<void> {
  const managed = [...gathering.all("Deployment"), ...gathering.all("StatefulSet"), ...gathering.all("DaemonSet")];
  const releases = managed.map((one) => ({
    namespace: nameOf(one).namespace,
    name: textAt(one, "metadata", "annotations", releaseAnnotation),
  }));
  const unique = new Map(
    releases.filter(({ name }) => name !== "").map((one) => [`${one.namespace} ${one.name}`, one]),
  );
  await Promise.all(
    [...unique.values()].slice(0, maxReleases).map((one) => helmRelease(gathering, one.namespace, one.name)),
  );
}

async function helmRelease(gathering: Gathering, namespace: string, name: string): Promise<void> {
  const rows = (more: string) =>
    gathering.rows({ kind: "Secret", namespace, labelSelector: `owner=helm,name=${name}${more}` });
  // Source: helm.sh/helm pkg/release/status.go
  const [all, failed, pending] = await Promise.all([
    rows(""),
    rows(",status=failed"),
    rows(",status in (pending-install,pending-upgrade,pending-rollback)"),
  ]);
  const revision = Math.max(0, ...all.map(revisionOf));
  if ([...failed, ...pending.filter(isOld)].some((row) => revisionOf(row) === revision))
    gathering.helmReleases.push({ namespace, name, revision });
}

type Row = KubeTable["rows"][number];
const revisionOf = ({ name }: Row): number => Number(/\.v(\d+)$/.exec(name)?.[1] ?? 0);

/** By its age in the last column, such as 12m or 3d4h: Helm waits for some minutes while it works. */
const isOld = ({ cells }: Row): boolean => /[hdy]|[1-9]\dm/.test(cells.at(-1) ?? "");
