// Lets only the approved deletions and hooks of an uninstallation through to the cluster.
// Helm goes on after a failed write to its own Secrets, and skips objects that it can't read. So the order is held here.

import { at, type JsonObject, textAt } from "../../../core/json/json.ts";
import { accessOfRead } from "../../../core/kube/call-access.ts";
import { fullName, type ObjectRef, pathOf } from "../../../core/kube/kube.ts";
import { isRefusal } from "../../../core/refusal.ts";
import {
  type ApprovedRun,
  asJson,
  checkContent,
  isWriteTo,
  releaseChangedMessage,
  revisionWritten,
  store,
  withRequestAnnotations,
} from "./approved-writes.ts";
import { type Forward, makeForward } from "./forward.ts";
import { errorReply, type HelmReply, type HelmWrite } from "./proxy.ts";
import { sentObject } from "./sent-object.ts";
import { readHistory } from "./stored.ts";

interface Uninstallation extends ApprovedRun {
  readonly forward: Forward;
  /** The approved objects that are not known to be deleted yet. */
  readonly remaining: Set<ObjectRef>;
  /** Why the revision is not marked as `uninstalling` by this run, or null once it is. */
  unmarked: string | null;
}

export function approvedUninstall(approved: ApprovedRun): (write: HelmWrite) => Promise<HelmReply> {
  const { change } = approved;
  const hooks = new Set(change.hooks.map(({ object }) => fullName(object)));
  const run: Uninstallation = {
    ...approved,
    forward: makeForward(approved),
    remaining: new Set(change.objects.map(({ object }) => object).filter((object) => !hooks.has(fullName(object)))),
    unmarked: "the release is not marked as uninstalling",
  };

  return async (write) => {
    const object = write.method === "DELETE" ? {} : sentObject(write);
    const name = accessOfRead(write.path).name ?? textAt(object, "metadata", "name");
    const revision = revisionWritten(change, write, name);
    if (revision === null) return writeObject(run, write, name);

    const isApproved = revision <= change.from.revision;
    if (isApproved && write.method === "PUT") return updateRevision(run, write, { secret: object, name, revision });
    if (!isApproved || write.method !== "DELETE" || change.keepsHistory)
      return errorReply(releaseChangedMessage(change));
    return sendUnless(run, write, (await checkSameRelease(run)) ?? (await checkAllDeleted(run)));
  };
}

async function writeObject(run: Uninstallation, write: HelmWrite, name: string): Promise<HelmReply> {
  const { change, remaining, unmarked } = run;
  const isDeletion = write.method === "DELETE";
  if (change.hooks.some(({ object }) => isWriteTo(object, write, name))) {
    // Helm removes what an earlier run of a hook left before it marks the revision.
    return sendUnless(run, write, isDeletion ? await checkSameRelease(run) : unmarked);
  }

  if (!isDeletion) return errorReply(`${write.method} of ${name} was not approved`);
  const target = change.objects.find(({ object }) => isWriteTo(object, write, name))?.object;
  // The card says that it stays. Helm goes on after this answer, as for any object that is gone already.
  if (target === undefined) return errorReply(`the deletion of ${name} was not approved`, 404);

  const options = { apiVersion: "v1", kind: "DeleteOptions", propagationPolicy: "Background" };
  const answer = await sendUnless(run, asJson(write, { ...options, preconditions: { uid: target.uid } }), unmarked);
  if (answer.status < 300) remaining.delete(target);
  return answer;
}

async function updateRevision(
  run: Uninstallation,
  write: HelmWrite,
  { secret, name, revision }: { readonly secret: JsonObject; readonly name: string; readonly revision: number },
): Promise<HelmReply> {
  // Helm supersedes earlier revisions that were left as deployed.
  if (revision < run.change.from.revision) return sendUnless(run, asJson(write, secret), run.unmarked);

  const sent = asJson(write, withRequestAnnotations(secret, run));
  if (textAt(secret, "metadata", "labels", "status") === "uninstalled") {
    const why = run.unmarked ?? (await checkAllDeleted(run));
    // Helm may record how the run ended, even during a halt.
    return why === null ? run.forward(sent) : errorReply(why);
  }
  if (run.unmarked === null) return run.forward(sent);

  const why = checkContent(run, secret) ?? (await checkSameRelease(run)) ?? (await run.checkBeforeSend());
  const answer = why === null ? await store(run, sent, name) : errorReply(why);
  run.unmarked = answer.status < 300 ? null : (why ?? `the cluster did not store the revision (${answer.status})`);
  return answer;
}

async function sendUnless(run: Uninstallation, write: HelmWrite, obstacle: string | null): Promise<HelmReply> {
  const why = obstacle ?? (await run.checkBeforeSend());
  return why === null ? run.forward(write, run.checkBeforeSend) : errorReply(why);
}

/** Helm deletes the newest revision last. */
async function checkSameRelease({ api, change }: Uninstallation): Promise<string | null> {
  const history = await readHistory(api, change);
  if (isRefusal(history)) return history.message;
  return history[0]?.uid === change.from.uid ? null : releaseChangedMessage(change);
}

/** Without its history, nothing would say which objects a release has left behind. */
async function checkAllDeleted({ api, remaining }: Uninstallation): Promise<string | null> {
  for (const object of remaining) {
    const live = await api.get(pathOf(object));
    if (isRefusal(live)) return live.message;
    const stays =
      textAt(live, "metadata", "uid") === object.uid && at(live, "metadata", "deletionTimestamp") === undefined;
    if (stays) return `${fullName(object)} was not deleted`;
    remaining.delete(object);
  }
  return null;
}
