// Finds the members of a release that its file no longer has. A file may be partial, so only --prune deletes them.

import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { textAt } from "../../../core/json/json.ts";
import { type KubeObject, type ObjectRef, typedName } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { type Member, memberKey } from "../../../core/records/applied-release.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import type { Entry } from "../manifests/entry.ts";
import { holdsDataReason, isBeingDeleted, mayHoldData } from "./deletable.ts";
import { type Deletions, type Kept, sortDeletions } from "./in-use.ts";
import { formatKept, formatObjects } from "./wording.ts";

export interface Absent extends Deletions {
  /** The keys of those that no longer exist. */
  readonly gone: readonly string[];
  /** How many the requester may not read. They stay, without their names. */
  readonly hidden: number;
}

type AbsentPorts = Pick<Ports, "clusters" | "nameCheck">;

type Found =
  | { readonly kind: "gone"; readonly key: string }
  | { readonly kind: "hidden" | "remembered" }
  | { readonly kind: "kept"; readonly kept: Kept }
  | { readonly kind: "live"; readonly live: Live };

export async function findAbsent(
  ports: AbsentPorts,
  cluster: Cluster,
  { stored, entries }: { readonly stored: readonly Member[]; readonly entries: readonly Entry[] },
): Promise<Absent | Refusal> {
  const inFile = new Set(entries.map(({ ref }) => memberKey(ref)));
  const members = stored.filter(({ key }) => !inFile.has(key));
  const mayName = ports.nameCheck();
  const all = await mapConcurrently(members, 8, (member) => lookUp(cluster, member, mayName));
  const refusal = all.find(isRefusal);
  if (refusal !== undefined) return refusal;

  const candidates = all.flatMap((found) => (found.kind === "live" ? [found.live] : []));
  const { deleted, kept } = await sortDeletions(ports, candidates, entries);
  return {
    deleted,
    kept: [...kept, ...all.flatMap((found) => (found.kind === "kept" ? [found.kept] : []))],
    gone: all.flatMap((found) => (found.kind === "gone" ? [found.key] : [])),
    hidden: all.filter(({ kind }) => kind === "hidden").length,
  };
}

async function lookUp(
  cluster: Cluster,
  member: Member,
  mayName: ReturnType<Ports["nameCheck"]>,
): Promise<Found | Refusal> {
  const { key, namespace, name, uid } = member;
  const kind = await cluster.kindOfManifest(member.apiVersion, member.kind);
  if (isRefusal(kind)) return kind.code === "no-such-kind" ? { kind: "gone", key } : kind;

  const ref = { cluster: cluster.info.name, kind, namespace, name, uid };
  const object = await cluster.read(ref);
  if (isRefusal(object) && object.code !== "cluster-forbids") return object;
  if (isRefusal(object))
    return mayHoldData(ref) && mayName(ref, {})
      ? { kind: "kept", kept: { ref, why: holdsDataReason } }
      : { kind: "hidden" };

  return judge(member, { ref, object }, mayName);
}

function judge(
  member: Member,
  { ref, object }: { readonly ref: ObjectRef; readonly object: KubeObject | null },
  mayName: ReturnType<Ports["nameCheck"]>,
): Found {
  const { key, uid } = member;
  // A file without a Job that has succeeded may be partial, and the next one must not run that Job again.
  if (object === null && member.kind === "Job" && member.digest !== undefined) return { kind: "remembered" };

  const isOther = uid !== "" && textAt(object, "metadata", "uid") !== uid;
  if (object === null || isOther || isBeingDeleted(object)) return { kind: "gone", key };
  if (!mayName(ref, object)) return { kind: "hidden" };
  if (uid === "") return { kind: "kept", kept: { ref, why: "the bot did not see that the release created it" } };
  return { kind: "live", live: { ref, object } };
}

/** Lines for the card or the refusal. */
export function formatAbsent(
  release: string,
  { deleted, kept, hidden }: Absent,
  then: "prune" | "stay",
): readonly string[] {
  const notInFile = `In release ${release} and not in this file`;
  const names = formatObjects(deleted.map(({ ref }) => ref));
  const lines =
    deleted.length === 0
      ? []
      : [
          `${notInFile}: ${names}. ${then === "prune" ? "Deleted last, once all else has succeeded." : "Nothing is deleted."}`,
        ];
  lines.push(...formatKept(kept, `${notInFile}, and kept`));
  if (hidden > 0) lines.push(`${notInFile}, and kept: ${counted(hidden, "object")} that the requester may not read.`);
  return lines;
}

/** A button holds 2,000 characters, and `delete` takes 50 objects. */
const maxCommandLength = 1_800;
const maxDeleted = 50;

/** Returns null if nothing may be deleted, or if that takes more than one command. */
export function deletionCommand({ deleted }: Absent): string | null {
  const command = `delete ${deleted.map(({ ref }) => typedName(ref)).join(" ")}`;
  return deleted.length === 0 || deleted.length > maxDeleted || command.length > maxCommandLength ? null : command;
}
