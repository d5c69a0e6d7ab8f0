// Marks the revisions of a workload that came from a failed revision of its Helm release.

import { type JsonObject, mapAt, textAt } from "../../../core/json/json.ts";
import type { Helm, RevisionHead } from "../../../core/ports/helm.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { HelmPorts } from "../../../features/helm/model/release.ts";
import { fieldDifferences } from "../../../kubernetes/diff.ts";
import { claimedHelmRelease } from "../../../kubernetes/gitops/claimed-owners.ts";
import { type Revision, templateImages } from "../../../kubernetes/history.ts";
import type { Live } from "../../../kubernetes/live/live.ts";

/** This is how many revisions Helm keeps by default. */
const maxRevisions = 10;

interface DeclaredTemplate {
  readonly head: RevisionHead;
  readonly template: JsonObject;
}

/** A person who may not read the release's Secrets can still roll back, without this warning. */
export async function markFailedInHelm(
  { clusters, manifests }: HelmPorts,
  live: Live,
  revisions: readonly Revision[],
): Promise<readonly Revision[]> {
  const release = claimedHelmRelease(live.object);
  const helm = release === null ? undefined : await clusters.get(live.ref.cluster)?.helm(manifests);
  if (release === null || helm === undefined) return revisions;
  const history = await helm.history(release);
  const heads = isRefusal(history) ? [] : history.slice(0, maxRevisions);
  if (!heads.some(isFailed)) return revisions;
  const declared = await readDeclaredTemplates(helm, heads, live);
  return revisions.map((revision) => {
    const origin = originalRevision(revision, declared);
    if (origin === undefined || !isFailed(origin)) return revision;
    return {
      ...revision,
      problem: `came from revision ${origin.revision} of Helm release ${origin.name}, which failed`,
    };
  });
}

const isFailed = ({ status }: RevisionHead): boolean => status === "failed";

async function readDeclaredTemplates(
  helm: Helm,
  heads: readonly RevisionHead[],
  { ref }: Live,
): Promise<readonly DeclaredTemplate[]> {
  const declared: DeclaredTemplate[] = [];
  for (const head of heads) {
    const content = await helm.content(head);
    const workload = (isRefusal(content) ? [] : content.objects).find(
      (obj) => textAt(obj, "kind") === ref.kind.kind && textAt(obj, "metadata", "name") === ref.name,
    );
    if (workload !== undefined) declared.push({ head, template: mapAt(workload, "spec", "template") });
  }
  return declared;
}

/** Picks the closest template, since the server adds defaults to all. On a tie, a revision that worked wins. */
function originalRevision({ template }: Revision, declared: readonly DeclaredTemplate[]): RevisionHead | undefined {
  return declared
    .filter((entry) => templateImages(entry.template).join() === templateImages(template).join())
    .map((entry) => ({
      head: entry.head,
      distance: fieldDifferences(template, entry.template).length,
    }))
    .toSorted((a, b) => a.distance - b.distance || Number(isFailed(a.head)) - Number(isFailed(b.head)))[0]?.head;
}
