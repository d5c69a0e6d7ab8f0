// Notices that a later commit has taken a request's values back, or has overwritten them, before they were deployed.

import type { Json } from "../../../core/json/json.ts";
import type { FieldPath } from "../../../core/records/edit.ts";
import type { CommitChange } from "../../../core/records/git.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { visible } from "../../../core/text/visible.ts";
import type { ExecutionContext } from "../../../dispatch/handling.ts";
import { editsBetween, isSameValue, valueAt } from "../../../kubernetes/edits.ts";
import { isNamed } from "../../../kubernetes/locate/compare.ts";
import { bisect, formatCommit } from "../plan/bisect.ts";
import { openBoundCommit } from "../plan/check-rendered.ts";
import { type BoundCommit, renderApps } from "../plan/render-apps.ts";
import { type CommitRun, shortId } from "./run.ts";

export interface Replacement {
  /** The head at which the values are gone. */
  readonly head: string;
  /** A field has its value from before the commit again. */
  readonly isTakenBack: boolean;
  readonly message: string;
}

export interface ReplacementWatch {
  /** Asks the host. What can't be read or rendered counts as not replaced, and the wait goes on. */
  now(request: Request): Promise<Replacement | null>;
  /** The same for a loop that polls. It asks the host only every few seconds. */
  lately(request: Request): Promise<Replacement | null>;
}

const everyMs = 5_000;

export function watchForReplacement(execution: ExecutionContext, run: CommitRun, landed: string): ReplacementWatch {
  const { deps, repository, change } = run;
  let [seenHead, askedAt] = [landed, Number.NEGATIVE_INFINITY];
  let last: Replacement | null = null;
  async function now(request: Request): Promise<Replacement | null> {
    askedAt = deps.clock.now();
    const head = await repository.head(change.branch);
    if (head === null || isRefusal(head) || head.commit === seenHead) return last;
    const bound = await openBoundCommit(execution, request);
    const found = isRefusal(bound) ? bound : await findReplacement(bound, { from: landed, to: head.commit });
    last = isRefusal(found) ? null : found;
    if (!isRefusal(found) || found.code === "cannot-render") seenHead = head.commit;
    return last;
  }
  return { now, lately: async (request) => (deps.clock.now() - askedAt < everyMs ? last : now(request)) };
}

/** Compares renders, because the value can also be overwritten in another file than the commit's. */
export async function findReplacement(
  bound: BoundCommit,
  range: { readonly from: string; readonly to: string },
): Promise<Replacement | Refusal | null> {
  const { change } = bound;
  const landed = await renderWorkload(bound, range.from);
  if (landed === null || isRefusal(landed)) return landed;
  const [paths, written] = [changedPaths(change), landed.workload];
  async function look(commit: string) {
    const later = await renderWorkload(bound, commit);
    if (isRefusal(later)) return later;
    const has = (other: Json | undefined, path: FieldPath) =>
      isSameValue(path, valueAt(later?.workload, path), valueAt(other, path));
    const replaced = paths.filter((path) => !has(written, path));
    return replaced.length === 0
      ? null
      : { isTakenBack: replaced.some((path) => has(change.objects[0]?.before, path)) };
  }
  const atHead = await look(range.to);
  if (atHead === null || isRefusal(atHead)) return atHead;
  const first = await bisect(bound.branch.repository, range, look);
  const who = first === null ? `A push that led to ${shortId(range.to)}` : formatCommit(first.commit);
  const what = (first?.found ?? atHead).isTakenBack ? "took back" : "overwrote";
  const message = visible(`${who} ${what} the change of commit ${shortId(range.from)} in ${change.branch}.`);
  return { ...atHead, head: range.to, message };
}

/** Labels and checksums only follow other fields, and a neighbour's commit may change them too. */
function changedPaths({ objects: [typed] }: CommitChange): readonly FieldPath[] {
  const paths = editsBetween(typed?.before, typed?.after).map(({ path }) => path);
  const inSpec = paths.filter((path) => !path.includes("metadata"));
  return inSpec.length > 0 ? inSpec : paths;
}

/** Returns null if the apps don't render the typed workload at that commit. */
async function renderWorkload(bound: BoundCommit, commit: string): Promise<{ workload: Json } | Refusal | null> {
  const [apps, ref] = [await renderApps(bound, commit), bound.change.objects[0]?.object];
  if (isRefusal(apps) || ref === undefined) return isRefusal(apps) ? apps : null;
  const identity = { group: ref.kind.group, kind: ref.kind.kind, namespace: ref.namespace ?? "", name: ref.name };
  const workload = apps.flatMap(({ objects }) => objects).find((object) => isNamed(object, identity));
  return workload === undefined ? null : { workload };
}
