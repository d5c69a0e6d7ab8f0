// Plans a Job of a manifest. A Job's spec can't be changed, so a finished one is replaced. A running one never is.

import { digestOf, sameJson } from "../../../core/json/digest.ts";
import { at, textAt } from "../../../core/json/json.ts";
import { fullName, type KubeObject } from "../../../core/kube/kube.ts";
import { memberKey } from "../../../core/records/applied-release.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { jobStatus } from "../../../kubernetes/job-status.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import { releaseDeletion } from "../releases/deletable.ts";
import { type ConflictingDocument, type PreparedDocument, prepareDocument } from "./apply-object.ts";
import { type Entry, type EntryContext, toEntry, unchangedEntry } from "./entry.ts";
import type { FileObject } from "./file-objects.ts";
import { createByApply, createByPost } from "./new-objects.ts";

/** What becomes of a Job that has succeeded with the same spec. `if-gone`: it runs only once its TTL has removed it. */
export type Rerun = "always" | "if-gone" | "never";

/** A suspended Job is done without having run. */
export const jobDigest = ({ content }: FileObject): Pick<Entry, "digest"> =>
  at(content, "spec", "suspend") === true ? {} : { digest: digestOf(content.spec ?? null) };

export async function planJob(
  context: EntryContext,
  object: FileObject,
  rerun: Rerun,
): Promise<Entry | ConflictingDocument | Refusal> {
  const live = await context.cluster.read(object.place);
  if (isRefusal(live)) return live;
  if (live === null && rerun === "never" && hasSucceededBefore(context, object)) return notRunAgain(object, null);

  if (live !== null && jobStatus(live).kind === "running" && rerun === "always") return refuseRunning(object);
  return planByDryRun(context, object, { live, rerun });
}

async function planByDryRun(
  context: EntryContext,
  object: FileObject,
  { live, rerun }: { readonly live: KubeObject | null; readonly rerun: Rerun },
): Promise<Entry | ConflictingDocument | Refusal> {
  const status = live === null ? null : jobStatus(live).kind;
  const prepared = await prepareDocument(context.cluster, object, context.options);
  // A Job is never deleted because the cluster was unreachable for a moment.
  if (isRefusal(prepared) && prepared.code !== "cluster-rejects") return prepared;
  if (isRefusal(prepared) && prepared.cause === "webhook-unreachable") return prepared;

  const isApplied = !isRefusal(prepared) && !("conflicts" in prepared);
  if (live === null) return isApplied ? { ...toEntry(prepared), ...jobDigest(object) } : prepared;
  if (status === "running") return isApplied ? toEntry(prepared) : explainRunning(context, object, prepared);

  const kept = status === "succeeded" && rerun !== "always" ? keepSucceeded(object, live, prepared) : null;
  return kept ?? replaceJob(context, object, live);
}

/** Returns null if the file has another spec. A conflict about a label is no reason to run it again. */
function keepSucceeded(
  object: FileObject,
  live: KubeObject,
  prepared: PreparedDocument | ConflictingDocument | Refusal,
): Entry | ConflictingDocument | null {
  if (isRefusal(prepared)) return null;
  if ("conflicts" in prepared)
    return prepared.conflicts.some(({ field }) => field.startsWith(".spec")) ? null : prepared;
  return sameJson(specOf(live), specOf(prepared.after)) ? { ...notRunAgain(object, live), ...toEntry(prepared) } : null;
}

const specOf = (job: KubeObject | null) => normalizeObject(job ?? {}).spec;

function hasSucceededBefore({ members }: EntryContext, object: FileObject): boolean {
  const { digest } = jobDigest(object);
  return digest !== undefined && members.get(memberKey(object.place))?.digest === digest;
}

function notRunAgain(object: FileObject, live: KubeObject | null): Entry {
  const ref = { ...object.place, uid: textAt(live, "metadata", "uid") };
  const remark = `Job ${ref.name} has succeeded with this spec, and does not run again. To run it, add --rerun.`;
  return { ...unchangedEntry(ref, live), ...jobDigest(object), remark };
}

/** The API server validates a new object before it finds the name taken. */
async function checkAsNew({ cluster }: EntryContext, object: FileObject): Promise<Refusal | null> {
  const answer = await cluster.preview(createByPost(object).call);
  return isRefusal(answer) && answer.code !== "stale-object" ? answer : null;
}

async function replaceJob(context: EntryContext, object: FileObject, live: KubeObject): Promise<Entry | Refusal> {
  const invalid = await checkAsNew(context, object);
  if (invalid !== null) return invalid;

  const creation = createByApply(object);
  const old = { ref: { ...object.place, uid: textAt(live, "metadata", "uid") }, object: live };
  return {
    ref: creation.object,
    live: null,
    after: creation.call.body as KubeObject,
    changes: [releaseDeletion(old), creation],
    replaced: live,
    needs: [memberKey(object.place)],
    remark: `Job ${old.ref.name} has ${jobStatus(live).kind}. It is deleted with its logs, and runs as the file has it.`,
    ...jobDigest(object),
  };
}

/** A manifest that is valid as a new Job is refused only because the old one is in its way. */
async function explainRunning(
  context: EntryContext,
  object: FileObject,
  answer: ConflictingDocument | Refusal,
): Promise<ConflictingDocument | Refusal> {
  if (!isRefusal(answer)) return answer;
  return (await checkAsNew(context, object)) ?? refuseRunning(object);
}

function refuseRunning({ place }: FileObject): Refusal {
  return refuse(
    "job-running",
    `Job ${place.name} has not finished, so the bot does not replace it.`,
    `Wait for its end, or stop it first: \`/ops delete ${fullName(place)}\``,
  );
}
