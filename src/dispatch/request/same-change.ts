// Compares plans by what they would do, however they were typed and whoever asked.

import { changeView } from "../../changes/view.ts";
import { canonicalJson } from "../../core/json/digest.ts";
import { type Json, mapAt } from "../../core/json/json.ts";
import { fullName, type KubeObject } from "../../core/kube/kube.ts";
import { type ReleaseChange, releaseIn } from "../../core/records/helm.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { findRunbookChange, objectChanges, type PlannedChange } from "../../core/records/plan.ts";
import { isPodCommand } from "../../core/records/pod-command.ts";
import type { Request } from "../../core/records/request.ts";
import { findSql, withoutSqlFindings } from "../../core/records/sql.ts";
import { findStatementChange } from "../../core/records/statement.ts";
import { fieldDifferences } from "../../kubernetes/diff.ts";

/** Whether both would make the same change, with the same terms. */
export function isSameChange(a: Request, b: Request): boolean {
  if (!isComparable(a) || !isComparable(b) || termsKey(a) !== termsKey(b)) return false;
  // Changes can hold the requester's name or reason, so the same command with the same title counts too.
  return contentKey(a) === contentKey(b) || commandKey(a) === commandKey(b);
}

/**
 * Whether doing it twice differs from doing it once, as with a restart or a Job. Such a plan writes its own id or time, since
 * nothing else would change.
 */
export function isRepeatable(request: Request): boolean {
  const { plan, invocation } = request;
  if (findRunbookChange(plan) !== undefined || releaseIn(plan.changes)?.action === "test") return true;
  // Spark and outside systems number their runs themselves.
  if (/\b(re)?run$/.test(plan.verb) || plan.changes.some(isPodCommand) || findSql(plan.changes)) return true;
  // A sync carries its id only so that it can be followed.
  if (invocation.verb === "sync" && invocation.args.to !== undefined) return false;
  const written = canonicalJson(objectChanges(plan.changes).map(contentOfChange));
  return withoutStamps(written, request) !== written;
}

/** Whether `done` left the state that `request` asks for, even if it started from another one. */
export function reachesSameGoal(done: Request, request: Request): boolean {
  if (isSameChange(done, request)) return true;
  const [left, wanted] = [releaseIn(done.plan.changes), releaseIn(request.plan.changes)];
  if (wanted !== undefined) return left !== undefined && left.action !== "test" && hasSameResult(left, wanted);
  const applied = objectChanges(done.plan.changes);
  if (request.plan.changes.length === 0) return false;
  return request.plan.changes.every((change) => {
    if (change.kind !== "object") return false;
    const same = applied.find(({ object }) => fullName(object) === fullName(change.object));
    return same !== undefined && same.object.uid === change.object.uid && isChangeApplied(change, same.after);
  });
}

/** Two versions of a chart may render the same. */
function hasSameResult(done: ReleaseChange, wanted: ReleaseChange): boolean {
  // An uninstallation has the fingerprint of what it removes.
  if (done.action === "uninstall" || wanted.action === "uninstall")
    return canonicalJson(contentOfChange(done)) === canonicalJson(contentOfChange(wanted));
  return done.fingerprint === wanted.fingerprint && done.chart?.digest === wanted.chart?.digest;
}

/** Whether the object has every value that the change would write. null: there is no such object. */
export function isChangeApplied({ before, after }: PreviewedChange, object: KubeObject | null): boolean {
  if (after === null || object === null) return after === object;
  const written = fieldDifferences(before ?? {}, after).filter(({ path }) => !path.endsWith(changeCause));
  const differing = fieldDifferences(after, object).filter((diff) => before !== null || diff.before !== undefined);
  return (
    written.length > 0 &&
    !differing.some(({ path }) => written.some((diff) => isWithin(path, diff.path) || isWithin(diff.path, path)))
  );
}

const changeCause = '["kubernetes.io/change-cause"]';

const isWithin = (path: string, outer: string): boolean =>
  path.startsWith(outer) && ["", ".", "["].includes(path.charAt(outer.length));

/** Pointing to a request with secret values would confirm a guess. Statements and deployments have keys of their own. */
function isComparable({ plan, isUnreadable }: Request): boolean {
  // Only its requester gets the output of a command or SQL, so another person's request is no substitute.
  if (plan.changes.some(isPodCommand) || findSql(plan.changes)) return false;
  const hasSecrets = plan.changes.some(
    (change) => changeView(change).holdsSecrets || (change.kind === "effect" && change.unshown !== undefined),
  );
  return (
    isUnreadable !== true && !hasSecrets && findStatementChange(plan) === undefined && plan.triggeredBy === undefined
  );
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

function contentKey(request: Request): string {
  const content = canonicalJson(request.plan.changes.map(contentOfChange));
  return withoutStamps(content, request).replaceAll(`countersign:${request.requester.userId}`, "*");
}

function contentOfChange(change: PlannedChange): Json {
  switch (change.kind) {
    case "object": {
      const { object, before, after } = change;
      const fields = after && fieldDifferences(before, after).map((diff) => [diff.path, diff.after ?? null]);
      return [fullName(object), object.uid, change.operation, mapAt(before, "status"), fields];
    }
    case "release": {
      const { cluster, namespace, name, action, from, fingerprint, chart, keepsHistory, skipsHooks } = change;
      const flags = [keepsHistory === true, skipsHooks === true];
      return [cluster, namespace, name, action, from.uid, fingerprint, chart?.digest ?? null, flags];
    }
    case "commit":
      return [change.identity, change.repository, change.branch, change.files.map(({ path, after }) => [path, after])];
    case "effect":
      return JSON.stringify(withoutSqlFindings(change));
    default:
      return JSON.stringify(change);
  }
}

/** Takes out the request's id and its time, in the forms in which verbs write them. */
function withoutStamps(text: string, { id, createdAt }: Request): string {
  const time = new Date(createdAt).toISOString();
  const stamps = [id, time, `${time.slice(0, 19)}Z`, String(createdAt), `"${Math.floor(createdAt / 1_000)}"`];
  return stamps.filter(({ length }) => length >= id.length).reduce((rest, stamp) => rest.replaceAll(stamp, "*"), text);
}
