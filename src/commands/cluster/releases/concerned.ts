// Finds the releases that a file joins or takes members from, without changing any of their objects.

import { type KubeObject, labelsOf } from "../../../core/kube/kube.ts";
import type { MemberReads } from "../../../core/ports/applied-releases.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { type ConcernedRelease, type Member, memberKey } from "../../../core/records/applied-release.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { type Entry, isChanged } from "../manifests/entry.ts";

interface Concerned {
  readonly clusterUid: string;
  readonly names: readonly string[];
  readonly entries: readonly Entry[];
}

/** The policy is asked about one member of each. Otherwise anybody could stop another team's release, or erase its undo. */
export async function findConcerned(
  releases: MemberReads,
  cluster: Cluster,
  { clusterUid, names, entries }: Concerned,
): Promise<readonly ConcernedRelease[]> {
  const changed = entries.filter(isChanged).map(({ ref }) => ref);
  const keys = new Set(changed.map(memberKey));
  const isOfChangedKind = (member: Member): boolean => changed.some(({ kind }) => kind.kind === member.kind);

  const found: ConcernedRelease[] = [];
  for (const name of new Set(names)) {
    const members = await releases.members({ clusterUid, name });
    if (members.some(({ key }) => keys.has(key))) continue;

    // A rule about kinds says nothing about whose release it is.
    const member = members.find(isOfChangedKind) ?? members.find(isWorkload) ?? members[0];
    const concerned = member && (await locate(cluster, member));
    if (concerned) found.push(concerned);
  }
  return found;
}

const isWorkload = ({ apiVersion }: Member): boolean => apiVersion === "apps/v1";

async function locate(cluster: Cluster, member: Member): Promise<ConcernedRelease | null> {
  const { release, namespace, name, uid } = member;
  const kind = await cluster.kindOfManifest(member.apiVersion, member.kind);
  if (isRefusal(kind)) return null;

  const object = { cluster: cluster.info.name, kind, namespace, name, uid };
  const read = await cluster.read(object);
  const live: KubeObject = read === null || isRefusal(read) ? {} : read;
  return { release, object, labels: labelsOf(live) };
}
