// Reads the object of a timed edit, and gives up the fields that no longer have their temporary value.

import { textAt } from "../../core/json/json.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { Request } from "../../core/records/request.ts";
import type { TimedEdit } from "../../core/records/timed-edit.ts";
import { isRefusal } from "../../core/refusal.ts";
import { checkSamePerson, lookUpRequester, withLastGroups } from "../../dispatch/decide/requester.ts";
import { clustersAs } from "../../dispatch/execute/context.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";
import {
  formatField,
  formatFields,
  formatLeftAlone,
  formatUnconfirmed,
  hasOriginalValue,
  hasTemporaryValue,
} from "./fields.ts";
import { dropFields, update } from "./record.ts";

/** Returns whether it gave up any. Without the requester the bot reads as itself, so that the calls end once it is done by hand. */
export async function dropChangedFields({ deps }: CommandDeps, edit: TimedEdit, change: Request): Promise<boolean> {
  const { object, owner } = edit;
  const isDue = deps.clock.now() >= (edit.endsAt ?? Infinity);
  // The cluster may not have the value yet: the write is on its way, or the app has not synced.
  if (!isDue && (edit.isUnsure === true || owner !== "cluster")) return false;
  const person = await lookUpRequester(deps, change);
  if (isRefusal(person) && person.code === "identity-unknown") return false;
  const isThere = !isRefusal(person) && checkSamePerson(change.requester, person) === null;
  const asPerson = isThere ? clustersAs(deps.clusters, withLastGroups(person), edit.invocation.verb) : null;
  const own = await asPerson?.get(object.cluster)?.read(object);
  const isShutOut = own === undefined || (isRefusal(own) && edit.trouble !== undefined);
  const live = isShutOut ? await deps.clusters.get(object.cluster)?.read(object) : own;
  if (live === undefined || isRefusal(live)) return false;
  const isGone = live === null || (owner === "cluster" && textAt(live, "metadata", "uid") !== object.uid);
  // Only the plan of the return sees the owner's values. If none can be made, people were called, and the cluster decides.
  if (!isGone && owner !== "cluster" && !(isShutOut && edit.trouble !== undefined)) return false;
  if (!isGone && edit.fields.every((field) => hasTemporaryValue(live, field))) return false;
  await update(deps, edit, async (tx, stored) => {
    if (isGone)
      return dropFields(deps, tx, stored, {
        message: `${fullName(object)} was deleted, so there is nothing to return.`,
        notifies: true,
      });
    const fields = stored.fields.filter((field) => !hasTemporaryValue(live, field));
    if (fields.length === 0 || stored.returnedBy !== undefined) return;
    const message = fields.every((field) => hasOriginalValue(live, field))
      ? `The original value of ${formatFields(fields)} is back already.${formatUnconfirmed(stored)}`
      : formatLeftAlone(fields.map(formatField), owner);
    await dropFields(deps, tx, stored, { fields, message, notifies: true });
  });
  return true;
}
