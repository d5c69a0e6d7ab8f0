// Builds patterns that match the names of a workload's pods, including pods that are gone.

/** The characters of generated names (apimachinery pkg/util/rand). */
const random = "[bcdfghjklmnpqrstvwxz2456789]";
const generated = `${random}{5}`;
/** The part before those five characters is cut to this length (apiserver pkg/storage/names). */
const maxBaseLength = 58;

/** By kind: the part between the workload's name with its dash and the generated suffix, and its maximum length. */
const middleByKind: Readonly<Record<string, readonly [pattern: string, longest: number]>> = {
  Deployment: [`${random}{1,10}-`, 11],
  Rollout: [`${random}{1,10}-`, 11],
  ReplicaSet: ["", 0],
  DaemonSet: ["", 0],
  Job: ["([0-9]+-)?", 0],
  CronJob: ["[0-9]+-", 9],
};

/**
 * Returns a pattern for whole pod names, which RE2 and Lucene read alike. `checkout` does not match the pods of
 * `checkout-api`.
 */
export function podNamePattern({
  kind,
  name,
}: {
  readonly kind: { readonly kind: string };
  readonly name: string;
}): string {
  const escapeDots = (text: string): string => text.replaceAll(".", "\\.");
  if (kind.kind === "StatefulSet") return `${escapeDots(name)}-[0-9]+`;
  const middle = middleByKind[kind.kind];
  if (middle === undefined) return escapeDots(name);
  const base = `${name}-`;
  const remainingLength = maxBaseLength - base.length;
  if (remainingLength >= middle[1]) return `${escapeDots(base)}${middle[0]}${generated}`;
  return `${escapeDots(base.slice(0, maxBaseLength))}[a-z0-9-]{0,${Math.max(0, remainingLength)}}${generated}`;
}

/** Matches a whole pod name, and captures its workload's name. It can't tell a DaemonSet called `x-db` from `x`. */
export const workloadInPod = `(.+?)(-${random}{6,10})?-(${generated}|[0-9]+)`;

/** Whether a name ends in the suffix that Kubernetes generates for pods. */
export function isGenerated(name: string): boolean {
  return new RegExp(`-${generated}$`).test(name);
}
