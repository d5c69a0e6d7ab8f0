// Finds whether a step will go through Git, so that the run's card describes the step's real route.
// The policy is still asked about the direct change, and about the commit when the step runs.

import { sessionLines } from "../../changes/display/sql-session.ts";
import { draft } from "../../changes/drafts/change.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import { replicasPath, startsWith } from "../../core/records/edit.ts";
import { type Delivery, ownerRisks } from "../../core/records/git.ts";
import { changedObjects, effectChanges, objectChanges, type Plan } from "../../core/records/plan.ts";
import type { ApprovedStep } from "../../core/records/planned-runbook.ts";
import { findPodCommand } from "../../core/records/pod-command.ts";
import { findSql } from "../../core/records/sql.ts";
import { isRefusal } from "../../core/refusal.ts";
import { formatValues } from "../../core/sql/bound-values.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { formatShellWords } from "../../core/verbs/shell-words.ts";
import { type InvokedStep, type Planner, planStep } from "./plan-step.ts";

export interface StepRoute {
  /** What the step would do now. */
  readonly today: string;
  /** The step does not change the cluster directly, so no GitOps owner reverts it. */
  readonly isThroughGit: boolean;
  /** No commit can be made. */
  readonly isBlocked?: true;
}

export interface RouteContext {
  readonly planner: Planner;
  readonly commandContext: CommandContext;
  /** The apps that earlier steps leave suspended, by full name. */
  readonly suspended: Set<string>;
}

type RouteDescription = Pick<Plan, "changes" | "title" | "highlights" | "notRestored">;

function describeToday({ title, changes, notRestored = [], highlights = [] }: RouteDescription): string {
  const { command } = findPodCommand(effectChanges(changes)) ?? {};
  if (command !== undefined) return `${title}: ${formatShellWords(command)}`;
  const sql = findSql(effectChanges(changes));
  const start =
    sql === null ? title : `${title}: ${[sql.text, ...formatValues(sql), ...sessionLines(sql)].join(" · ")}`;
  return [start, ...notRestored, ...highlights].reduce((all, sentence) => `${all.replace(/\.$/, "")}. ${sentence}`);
}

const reapprovalNote = "If the run needs approvals, this commit asks for them again.";
const deliveryNames: Readonly<Record<Delivery, string>> = { commit: "commit", pullRequest: "pull request" };

const aheadContext = ({ commandContext, suspended }: RouteContext): CommandContext => ({
  ...commandContext,
  suspendedAhead: [...suspended],
});

/** `direct` is the step's plan without Git. */
export async function findRoute(
  context: RouteContext,
  found: InvokedStep,
  direct: RouteDescription & ChangingStep,
): Promise<StepRoute> {
  const directRoute = { today: describeToday(direct), isThroughGit: false };
  if ((await findDelivery(context, found, direct)) === undefined) return directRoute;
  const plan = await planStep(context.planner.deps, found, {
    commandContext: aheadContext(context),
    digestKey: "rehearsal",
  });
  if (isRefusal(plan)) {
    const today = `${direct.title}. It needs a commit, and none can be made now: ${plan.message}`;
    return { today, isThroughGit: true, isBlocked: true };
  }
  if (plan.byCommit === undefined) return { today: describeToday(plan), isThroughGit: false, isBlocked: true };
  return {
    today: describeToday({ ...plan, highlights: [...(plan.highlights ?? []), reapprovalNote] }),
    isThroughGit: true,
  };
}

type ChangingStep = Pick<Plan, "changes" | "risks">;

/** Finds the route of a step that has no plan today, such as an undo. `like` is a step that changes the same object. */
export async function findRouteWithoutPlan(
  context: RouteContext,
  found: InvokedStep,
  { message, like }: { readonly message: string; readonly like: ChangingStep },
): Promise<StepRoute> {
  const delivery = await findDelivery(context, found, like);
  if (delivery === undefined) return { today: message, isThroughGit: false };
  return {
    today: `${message.replace(/\.$/, "")}. A change is made by ${deliveryNames[delivery]}.`,
    isThroughGit: true,
  };
}

/** Looks up the delivery with a no-op change, which needs no call to the Git host. */
async function findDelivery(
  context: RouteContext,
  { invoked, ports }: InvokedStep,
  { changes: planned, risks }: ChangingStep,
) {
  const [change, secondChange] = objectChanges(planned).map((item) => ({ ...item, after: item.before }));
  const { edits: path } = invoked.action;
  if (path === undefined || change === undefined || secondChange !== undefined) return undefined;
  if (startsWith(path, replicasPath) && risks.some(({ kind }) => kind === "autoscaler-owns")) return undefined;
  const changes = [change];
  const direct = {
    draft: draft({ title: "", changes, goals: [], undo: { kind: "none", because: "" }, risks }),
    changes,
  };
  const routed = await ports.gitOwner?.({
    edits: { object: change.object, fields: [{ path, before: undefined, after: undefined }] },
    direct,
    decideFrom: async () => direct,
    clusters: ports.clusters,
    commandContext: aheadContext(context),
    digestKey: "rehearsal",
  });
  return !routed || isRefusal(routed) ? undefined : routed.draft.byCommit;
}

export const routeRisks = (risks: readonly RiskFact[], route: StepRoute | undefined): readonly RiskFact[] =>
  route?.isThroughGit === true ? risks.filter(({ kind }) => !ownerRisks.includes(kind)) : risks;

/** Tracks which apps the steps suspend. An undo has no plan, and names its app in full. */
export function noteSuspensions(
  { suspended }: RouteContext,
  { asks }: ApprovedStep,
  plan: Pick<Plan, "changes" | "end"> | null,
): void {
  const apps = plan === null ? [asks?.args.target ?? ""] : changedObjects(plan.changes).map(fullName);
  const suspends = asks?.verb === "suspend" || (asks?.verb === "sync" && plan?.end !== undefined);
  for (const app of apps) {
    if (suspends) suspended.add(app);
    if (asks?.verb === "unsuspend") suspended.delete(app);
  }
}
