// Finds the release that a manifest belongs to: the named one, the one that holds its objects, or a new one.

import type { MemberReads } from "../../../core/ports/applied-releases.ts";
import { isOfKind, type Member, memberKey, toMember } from "../../../core/records/applied-release.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { formatList } from "../../../core/text/format-list.ts";
import type { Entry } from "../manifests/entry.ts";
import { stageOf } from "../manifests/order.ts";
import { isOwnedByTool } from "./deletable.ts";

export interface ChosenRelease {
  readonly name: string;
  /** As the store has them. None for a new release. */
  readonly stored: readonly Member[];
  /** The file's objects that belong to it afterwards. */
  readonly members: readonly Member[];
  /** The releases that have objects of the file now. */
  readonly holders: readonly string[];
  /** Lines for the card. */
  readonly moves: readonly string[];
}

interface Choice {
  readonly clusterUid: string;
  readonly named: string | undefined;
  /** What the store knows of the file's objects, by their keys. */
  readonly known: ReadonlyMap<string, Member>;
  /** Nobody is there to answer a question, as in a step of a runbook. */
  readonly isUnattended: boolean;
}

/** The files of several apps have these in common, and nothing deletes them. */
const sharedKinds = ["namespaces", "customresourcedefinitions.apiextensions.k8s.io"];

function joinsRelease({ ref, live, hook, isGenerated }: Entry): boolean {
  if (isOfKind(ref, ...sharedKinds) || hook?.kind === "left-out" || isGenerated === true) return false;
  return live === null || !isOwnedByTool(live);
}

export async function chooseRelease(
  releases: MemberReads,
  entries: readonly Entry[],
  { clusterUid, named, known, isUnattended }: Choice,
): Promise<ChosenRelease | Refusal> {
  const joining = entries.filter(joinsRelease);
  // Another object of the same name belongs to nobody. One that is gone still tells whose file this is.
  const held = joining.flatMap(({ ref }) => {
    const member = known.get(memberKey(ref));
    return member !== undefined && [ref.uid, member.uid].some((uid) => uid === "" || ref.uid === member.uid)
      ? [member]
      : [];
  });
  const holders = [...Map.groupBy(held, ({ release }) => release)].toSorted(([, a], [, b]) => b.length - a.length);
  if (named === undefined && holders.length > 1 && !isUnattended) return refuseSeveral(holders);

  const name = named ?? holders[0]?.[0] ?? (await proposeName(releases, clusterUid, entries));
  const stored = await releases.members({ clusterUid, name });
  const elsewhere = checkSameApp(name, stored, entries);
  if (elsewhere !== null) return elsewhere;

  const members = joining.map(({ ref, digest }) => ({
    ...toMember(name, ref),
    ...(digest !== undefined && { digest }),
  }));
  const moves = holders
    .filter(([from]) => from !== name)
    .map(([from, moved]) => `From release ${from} to ${name}: ${formatMembers(moved)}.`);
  return { name, stored, members, moves, holders: holders.map(([holder]) => holder) };
}

const formatMembers = (members: readonly Pick<Member, "kind" | "name">[]): string =>
  formatList(
    members.map(({ kind, name }) => `${kind} ${name}`),
    4,
  );

function refuseSeveral(holders: readonly (readonly [string, readonly Member[]])[]): Refusal {
  const parts = holders.map(([name, members]) => `${name} has ${formatMembers(members)}`);
  return refuse(
    "ambiguous-target",
    `The objects of this file belong to ${holders.length} releases: ${parts.slice(0, 5).join("; ")}.`,
    `To make them one release, add --release ${holders[0]?.[0]}, or a new name. Otherwise apply each part alone.`,
  );
}

/** A mistyped name would take the file's objects from their release, and delete nothing. */
export function checkPrunedExists({ name, stored, holders }: ChosenRelease): Refusal | null {
  if (stored.length > 0 || holders.length === 0) return null;
  return refuse(
    "bad-argument",
    `There is no release ${name} to prune. The file's objects belong to ${formatList(holders, 3)}.`,
    `Add --release ${holders[0]} in its place. To give them the new name, leave out --prune.`,
  );
}

/** Two teams may choose the same name, and one file may go to two namespaces. Neither may prune the other. */
function checkSameApp(name: string, stored: readonly Member[], entries: readonly Entry[]): Refusal | null {
  const theirs = new Set(stored.flatMap(({ namespace }) => namespace ?? []));
  const ours = entries.flatMap(({ ref }) => ref.namespace ?? []);
  const keys = new Set(stored.map(({ key }) => key));
  if (theirs.size === 0 || ours.length === 0 || ours.some((namespace) => theirs.has(namespace))) return null;
  if (entries.some(({ ref }) => keys.has(memberKey(ref)))) return null;

  return refuse(
    "bad-argument",
    `Release ${name} exists already, in other namespaces than this file's.`,
    `Choose another name, such as --release ${ours[0]}-${name}`,
  );
}

/** After the namespace and the first workload, or else the first object. */
async function proposeName(releases: MemberReads, clusterUid: string, entries: readonly Entry[]): Promise<string> {
  const main =
    entries.find(({ ref }) => ref.kind.group === "apps") ?? entries.find((entry) => stageOf(entry) !== "early");
  const { namespace = null, name = "release" } = (main ?? entries.find(joinsRelease) ?? entries[0])?.ref ?? {};
  const whole = namespace === null || name.startsWith(namespace) ? name : `${namespace}-${name}`;
  const base = whole
    .toLowerCase()
    .replaceAll(/[^a-z0-9.-]/g, "-")
    .slice(0, 100);

  for (let number = 1; ; number += 1) {
    const proposed = number === 1 ? base : `${base}-${number}`;
    if ((await releases.members({ clusterUid, name: proposed })).length === 0) return proposed;
  }
}
