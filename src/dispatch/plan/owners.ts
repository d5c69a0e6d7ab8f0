// Checks before a change whether the object's owner, such as a GitOps app, would revert it.
// An object that names no owner costs no call.

import type { V1Scale } from "@kubernetes/client-node";
import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import { controllerNamespace } from "../../core/kube/argo-destination.ts";
import { type Kube, mapAt, numberAt, textAt, type WithStates } from "../../core/kube/fields.ts";
import type { GitOpsApp } from "../../core/kube/gitops-shapes.ts";
import { fullName, isEviction, type KubeObject } from "../../core/kube/kube.ts";
import type { AppsWorkload } from "../../core/kube/shapes.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { findCommit } from "../../core/records/git.ts";
import { releaseIn } from "../../core/records/helm.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";
import { hasDetail, isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { formatDuration, hourMs } from "../../core/time/duration.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { appTitle, isArgo, syncsByItself } from "../../kubernetes/gitops/app.ts";
import { controllerNotes, ownerClaims } from "../../kubernetes/gitops/claimed-owners.ts";
import { argoMayHoldBack, contestedFields, correctsWithinMs, type Edit } from "../../kubernetes/gitops/reverts.ts";
import type { Live } from "../../kubernetes/live/live.ts";
import { provenOwner, readIfPossible, readSourceText } from "../../kubernetes/live/owners.ts";
import { asSuspend, firstToSuspend, suspendCommand } from "../../kubernetes/live/suspension.ts";
import { mergedValues } from "../../kubernetes/merge-patch.ts";
import { normalizeObject } from "../../kubernetes/normalise.ts";

const concurrency = 8;

/** A note, a line that the card shows at once, or a refusal. */
type Answer = string | { readonly highlight: string } | Refusal;

/** Lines for the card, or the refusal of a change that would provably not last. */
export async function askOwners(
  clusters: Clusters,
  { changes, risks, offer, end, warning }: Pick<Plan, "changes" | "risks" | "offer" | "end" | "warning">,
  commandContext: CommandContext,
): Promise<Readonly<Record<"notes" | "highlights", readonly string[]>> | Refusal> {
  // An earlier step of the run may suspend the owner, and a plan with a commit does that itself.
  if (commandContext.isAhead === true || findCommit(changes) !== undefined) return { notes: [], highlights: [] };
  const objects = objectChanges(changes);
  // A rollback's warning says when it is reverted. After its suspension, only that can be reverted.
  const suspendsFirst = end !== undefined && end.afterMs === undefined;
  const exposed = warning === undefined ? objects.slice(0, suspendsFirst ? 1 : undefined) : [];
  const claimed = exposed.filter(
    ({ before, object, call }) =>
      before !== null &&
      !isEviction(call) &&
      // A Scale shows no annotations, but the verb has seen those of its workload.
      (ownerClaims(before, object).length > 0 ||
        risks.some((risk) => risk.kind === "gitops-owns" && risk.object === fullName(object))),
  );
  // An app may have taken over a release. Only the live objects show that.
  const helmObjects = releaseIn(changes)?.objects.filter(({ before }) => before !== null) ?? [];
  const offersCommit = offer?.reminder !== undefined;
  const answers = (
    await mapConcurrently([...claimed, ...helmObjects], concurrency, (change) =>
      findOwners(clusters, { ...change, isManifest: helmObjects.includes(change), offersCommit }, commandContext),
    )
  ).flat();
  const notes = [...answers.filter((answer) => typeof answer === "string"), ...objects.flatMap(notesOnController)];
  const lines = answers.flatMap((answer) =>
    typeof answer !== "string" && "highlight" in answer ? answer.highlight : [],
  );
  return answers.find(isRefusal) ?? { notes: [...new Set(notes)], highlights: [...new Set(lines)] };
}

function notesOnController({ before, operation, object }: PreviewedChange): readonly string[] {
  if (before === null) return [];
  if (operation === "update") return controllerNotes(before, operation);
  // People delete a pod to get a new one, and a CronJob does not bring a Job back.
  return operation === "delete" && !["Pod", "Job"].includes(object.kind.kind) ? controllerNotes(before, operation) : [];
}

async function findOwners(
  clusters: Clusters,
  {
    object: ref,
    after,
    isManifest,
    offersCommit,
  }: WithStates<PreviewedChange, V1Scale> & Pick<OwnedEdit, "offersCommit"> & { readonly isManifest: boolean },
  { requestedAt: now, person }: CommandContext,
): Promise<readonly Answer[]> {
  const live = await clusters.get(ref.cluster)?.read(ref);
  if (!live || isRefusal(live)) return [];
  const workload: Kube<AppsWorkload> = live;
  // A Scale leaves out zero replicas.
  const scaled = {
    ...normalizeObject(live),
    spec: { ...mapAt(workload, "spec"), replicas: numberAt(after, 0, "spec", "replicas") },
  };
  const whole: KubeObject | null = isManifest && after !== null ? mergedValues(normalizeObject(live), after) : after;
  const edit = { ref, live, after: after?.kind === "Scale" ? scaled : whole };
  const answers = ownerClaims(live, ref).map(async (claim) => {
    const app = await provenOwner(clusters, claim, ref);
    if (isRefusal(app) && hasDetail(app, "of-hub"))
      return [
        { highlight: `Only the cluster changes, and Argo CD may revert that. Its app is unknown: ${app.message}` },
      ];
    if (app === null || isRefusal(app)) return [];
    // An app that deploys itself reverts nothing once it is suspended.
    if (app.ref.uid === ref.uid && whole !== null && !syncsByItself(whole)) return [];
    const first = () => firstToSuspend(asSuspend(clusters, person), app);
    return checkOwner({ clusters, app, edit, now, offersCommit, first });
  });
  return (await Promise.all(answers)).flat();
}

interface OwnedEdit {
  readonly clusters: Clusters;
  readonly app: Live;
  readonly edit: Edit;
  readonly now: number;
  /** The card says how the bot commits the change, so nobody is sent to the repository. */
  readonly offersCommit: boolean;
  /** The app, or the owner that must be suspended before it. */
  readonly first: () => Promise<Live>;
}

async function checkOwner(owned: OwnedEdit): Promise<readonly Answer[]> {
  const { clusters, app, edit, now } = owned;
  const [path] = contestedFields(app.object, edit);
  if (path === undefined) return [];
  const title = appTitle(app.object);
  const source = await readSourceText(clusters, app);
  const withinMs = correctsWithinMs(app.object, now);
  const when = withinMs ? `within ${formatDuration(withinMs)}` : null;
  const howToKeep = owned.offersCommit ? "" : ` To keep it, change ${source}.`;
  if (withinMs === null || (await mayHoldBack(owned)))
    return [`${title} may revert this ${when ?? "at its next sync"}.${howToKeep}`];
  const first = await owned.first();
  const name = fullName(edit.ref);
  const command = suspendCommand(first, hourMs);
  const ownerNote = first === app ? "" : ` ${appTitle(first.object)} must be suspended before the app can be.`;
  return [
    refuse(
      "owner-reverts",
      `${title} would ${path === "" ? `create ${name} again` : `revert ${path} of ${name}`} ${when ?? "within seconds"}.${ownerNote}`,
      `Change it in ${source}. Or type \`/ops ${command}\` and then repeat your command.`,
      [
        { label: `Suspend ${first === app ? "the app" : "its owner"} for 1h`, command },
        { label: "Show the app and its revisions", command: `apps ${fullName(app.ref)}` },
      ],
    ),
  ];
}

async function mayHoldBack({ clusters, app: { object, ref }, edit }: OwnedEdit): Promise<boolean> {
  const app: Kube<GitOpsApp> = object;
  if (!isArgo(app)) return false;
  const cluster = clusters.get(ref.cluster);
  const namespace = controllerNamespace(object);
  const [project, settings] = await Promise.all([
    readIfPossible(cluster, {
      group: ref.kind.group,
      kind: "AppProject",
      namespace,
      name: textAt(app, "spec", "project"),
    }),
    readIfPossible(cluster, { group: "", kind: "ConfigMap", namespace, name: "argocd-cm" }),
  ]);
  return project === null || settings === null || argoMayHoldBack(project.object, settings.object, edit.ref.kind);
}
