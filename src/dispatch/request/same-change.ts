// Compares plans by what they would do, however they were typed and whoever asked.

import { kindOfChange, kindOfPlan } from "../../changes/kinds/index.ts";
import { changeView } from "../../changes/view.ts";
import { memoizeWeak } from "../../core/async/memoize.ts";
import { canonicalJson } from "../../core/json/digest.ts";
import { type Json, mapAt } from "../../core/json/json.ts";
import { objectChanges, type PlannedChange } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";

/** Whether both would make the same change, with the same terms. */
export function isSameChange(a: Request, b: Request): boolean {
  const first = contentKey(a);
  if (first === null) return false;
  const second = contentKey(b);
  if (second === null || termsKey(a) !== termsKey(b)) return false;

  // Changes can hold the requester's name or reason, so the same command with the same title counts too.
  return first === second || commandKey(a) === commandKey(b);
}

/**
 * Whether doing it twice differs from doing it once, as with a restart or a Job. Such a plan writes its own id or time, since
 * nothing else would change.
 */
export function isRepeatable(request: Request): boolean {
  const { plan, invocation } = request;
  if (plan.changes.some((change) => kindOfChange(change).isRepeatable(change))) return true;
  // Spark and outside systems number their runs themselves.
  if (/\b(re)?run$/.test(plan.verb)) return true;
  // A sync carries its id only so that it can be followed.
  if (invocation.verb === "sync" && invocation.args.to !== undefined) return false;
  const written = canonicalJson(objectChanges(plan.changes).map(comparedContent));
  return withoutStamps(written, request) !== written;
}

/** Whether `done` left the state that `request` asks for, even if it started from another one. */
export function reachesSameGoal(done: Request, request: Request): boolean {
  return isSameChange(done, request) || kindOfPlan(request.plan).isReachedBy(request.plan, done.plan);
}

/** Pointing to a request with secret values would confirm a guess. Deployments have keys of their own. */
function isComparable({ plan, isUnreadable }: Request): boolean {
  const hasSecrets = plan.changes.some((change) => changeView(change).holdsSecrets);
  return isUnreadable !== true && !hasSecrets && plan.triggeredBy === undefined;
}

function termsKey(request: Request): string {
  const { end, notBefore, access, followUp, commit, isInDrill, drill, undoIfWorse, timed, returns } = request.plan;
  const granted = access && [access.kind, access.role, access.where, access.beneficiary.userId, access.lengthMs];
  const terms = [end, notBefore, granted, followUp, commit, isInDrill, drill !== undefined, request.endsWith];
  // A plan that keeps a temporary value changes no field, so only its title tells what it keeps.
  const timing = [timed && request.plan.title, returns?.request];
  return withoutStamps(JSON.stringify([...terms, undoIfWorse?.title, ...timing]), request);
}

function commandKey(request: Request): string {
  const { invocation, plan } = request;
  const objects = objectChanges(plan.changes).map(({ object, before }) => [object.uid, mapAt(before, "status")]);
  return withoutStamps(canonicalJson([invocation.verb, invocation.args, plan.title, objects]), request);
}

/** Returns null if no other request may take the place of this one. It is cached, since one is compared with many. */
const contentKey = memoizeWeak((request: Request): string | null => {
  if (!isComparable(request)) return null;

  const contents = request.plan.changes.map(comparedContent);
  if (contents.includes(null)) return null;
  return withoutStamps(canonicalJson(contents), request).replaceAll(`countersign:${request.requester.userId}`, "*");
});

const comparedContent = (change: PlannedChange): Json | null => kindOfChange(change).comparedContent(change);

/** Takes out the request's id and its time, in the forms in which verbs write them. */
function withoutStamps(text: string, { id, createdAt }: Request): string {
  const time = new Date(createdAt).toISOString();
  const stamps = [id, time, `${time.slice(0, 19)}Z`, String(createdAt), `"${Math.floor(createdAt / 1_000)}"`];
  return stamps.filter(({ length }) => length >= id.length).reduce((rest, stamp) => rest.replaceAll(stamp, "*"), text);
}
