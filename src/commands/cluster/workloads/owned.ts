// Recognises the objects that a workload owns by their names, to match events to it.
// Events outlive their pods, and a deleted pod has no owner references to read.
import { type Json, textAt } from "../../../core/json/json.ts";
import type { ObjectRef } from "../../../core/kube/kube.ts";

// k8s.io/apimachinery pkg/util/rand: neither vowels nor what looks like them.
const letter = "[bcdfghjklmnpqrstvwxz2456789]";
const pod = `-${letter}{5}`;
/** A hash of 32 bits, in decimal before its digits are replaced. */
const hash = `-${letter}{6,10}`;

/** Maps a workload kind to the kinds that it owns, each with the suffix that follows the workload's name. */
const owned: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Deployment: { ReplicaSet: hash, Pod: `${hash}${pod}` },
  Rollout: { ReplicaSet: hash, Pod: `${hash}${pod}` },
  ReplicaSet: { Pod: pod },
  DaemonSet: { Pod: pod },
  StatefulSet: { Pod: "-\\d+" },
  Job: { Pod: `(-\\d+)?${pod}` },
  CronJob: { Job: "-\\d+", Pod: `-\\d+${pod}` },
};

/** Whether an event's `involvedObject` is the object itself or something that it owns; null for kinds that own nothing. */
export function ownedBy({ kind, name, uid }: ObjectRef): ((involved: Json | undefined) => boolean) | null {
  const kinds = Object.hasOwn(owned, kind.kind) ? owned[kind.kind] : undefined;
  if (kinds === undefined) return null;
  const endings = new Map(Object.entries(kinds).map(([one, ending]) => [one, new RegExp(`^${ending}$`)]));
  return (involved) => {
    const [itsKind, itsName] = [textAt(involved, "kind"), textAt(involved, "name")];
    if (itsKind === kind.kind) return textAt(involved, "uid") === uid;
    return itsName.startsWith(name) && endings.get(itsKind)?.test(itsName.slice(name.length)) === true;
  };
}
