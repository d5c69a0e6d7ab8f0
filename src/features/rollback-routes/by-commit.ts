// Chooses between a rollback by a commit and one without Git.

import { findCommit } from "../../core/records/git.ts";
import type { Plan } from "../../core/records/plan.ts";
import { hasDetail, isRefusal, type Refusal } from "../../core/refusal.ts";
import { withArgument } from "../../dispatch/api/arguments.ts";
import { isHarder, type RunRequirements } from "../../dispatch/api/policy.ts";
import type { TypedPlan } from "../../dispatch/handling.ts";
import { planWithoutCommit } from "./by-owner.ts";
import { assess, findObstacle, planBy, type Rollback, withContext } from "./rollback.ts";

/**
 * Rolls back by a commit if one is possible, the policy does not deny it, and its side effects don't make it harder to
 * approve. Otherwise it plans as if no repository were configured.
 */
export async function planForWorkload(rollback: Rollback): Promise<TypedPlan> {
  const plan = await planBy("git", rollback);
  const isCommit = isRefusal(plan) ? hasDetail(plan, "of-commit") : findCommit(plan.changes) !== undefined;
  if (!isCommit) return planWithoutCommit(rollback, plan);

  const committed = await planLastHealthy(rollback, plan);
  const prospect = await assess(rollback, committed);
  if (isRefusal(prospect)) return withRemark(await planWithoutGit(rollback), `No commit: ${prospect.message}`);

  const easier = prospect.burden === null ? null : await planEasier(rollback, prospect);
  if (easier !== null) return withRemark(easier, `No commit: ${prospect.burden}, and the policy asks more for that.`);

  const wait = commitOf(committed)?.waitsForPerson;
  return wait === undefined ? committed : planWithoutWaiting(rollback, { committed, prospect }, wait);
}

const commitOf = ({ plan }: TypedPlan): ReturnType<typeof findCommit> =>
  isRefusal(plan) ? undefined : findCommit(plan.changes);

async function planLastHealthy(rollback: Rollback, plan: Plan | Refusal): Promise<TypedPlan> {
  if (isRefusal(plan) || plan.lastHealthy === undefined) return { invoked: rollback.invoked, plan };

  const invoked = withArgument(rollback.invoked, "to", plan.lastHealthy);
  return { invoked, plan: await planBy("git", { ...rollback, invoked }) };
}

/** The way without Git, if it needs fewer approvals or keeps the break-glass. */
async function planEasier(rollback: Rollback, than: RunRequirements): Promise<TypedPlan | null> {
  const other = await planWithoutGit(rollback);
  const otherwise = await assess(rollback, other);
  return !isRefusal(otherwise) && isHarder(than, otherwise) ? other : null;
}

async function planWithoutGit(rollback: Rollback): Promise<TypedPlan> {
  return planWithoutCommit(withContext(rollback, { owner: "cluster" }), await planBy("cluster", rollback));
}

/**
 * The bot can't wake a reviewer on the Git host. So it rolls back first and lets the pull request wait, or takes a way
 * without Git that lasts. The commit remains if the policy allows neither.
 */
async function planWithoutWaiting(
  rollback: Rollback,
  { committed, prospect }: { readonly committed: TypedPlan; readonly prospect: RunRequirements },
  wait: string,
): Promise<TypedPlan> {
  const why = `No commit: it may have to wait for somebody at ${wait}.`;

  const invoked = withArgument(committed.invoked, "now", true);
  const plan = await planBy("git", { ...rollback, invoked });
  const atOnce = isRefusal(plan) || plan.end === undefined ? null : await assess(rollback, { invoked, plan });
  if (atOnce !== null && !isRefusal(atOnce)) {
    // The suspension is in the app's namespace or in a hub, which break-glass for the workload may not cover.
    const easier = isHarder(atOnce, prospect) ? await planEasier(rollback, atOnce) : null;
    return easier === null ? { invoked, plan } : withRemark(easier, why);
  }

  // A way that Argo CD would revert is refused. Flux reverts any that does not suspend it.
  const other = await planWithoutGit({ ...rollback, invoked: committed.invoked });
  const apps = commitOf(committed)?.apps ?? [];
  const suspends = !isRefusal(other.plan) && other.plan.end !== undefined;
  const lasts = suspends || apps.every(({ app }) => app.kind.group === "argoproj.io");
  return lasts && (await findObstacle(rollback, other)) === null ? withRemark(other, why) : committed;
}

function withRemark({ invoked, plan }: TypedPlan, remark: string): TypedPlan {
  if (isRefusal(plan)) return { invoked, plan: { ...plan, message: `${plan.message} ${remark}` } };
  return { invoked, plan: { ...plan, highlights: [...(plan.highlights ?? []), remark] } };
}
