// Plans `helm upgrade --or-install` as one verb or the other. The request has only that verb, so its approval never runs the other.

import { helmInstallVerb, helmUpgradeVerb } from "../../core/records/helm.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { type Invoked, readInvocation } from "../../dispatch/api/arguments.ts";
import { planVerb } from "../../dispatch/api/plans.ts";
import { checkEverAllowed } from "../../dispatch/api/policy.ts";
import type { PlanContext, Planner, TypedPlan } from "../../dispatch/handling.ts";
import { findSite, type ReleaseArgs } from "./model/release.ts";

export function routeUpgradeOrInstall(
  planner: Planner,
  typed: Invoked,
  context: PlanContext,
): Promise<TypedPlan> | null {
  const { verb, args } = typed.invocation;
  return verb === helmUpgradeVerb && args.orInstall !== undefined ? planEither(planner, typed, context) : null;
}

async function planEither(planner: Planner, typed: Invoked, context: PlanContext): Promise<TypedPlan> {
  const { deps } = planner;
  const { person } = context.commandContext;
  const site = await findSite(planner.portsFor(person, typed.action), typed.args as ReleaseArgs);
  if (isRefusal(site)) return { invoked: typed, plan: site };

  const exists = site.history[0] !== undefined && site.history[0].status !== "uninstalled";
  const action = exists ? typed.action : deps.verbs.get(helmInstallVerb);
  if (action === undefined) throw new Error(`${helmInstallVerb} is no verb`);
  const invoked = readInvocation(action, argumentsFor(action, typed), {});
  if (isRefusal(invoked)) return { invoked: typed, plan: invoked };

  const forbidden = checkEverAllowed(deps, action, person);
  if (forbidden !== null) {
    const why = exists
      ? `${site.title} exists, so this is an upgrade.`
      : `There is no ${site.title}, so this is an installation.`;
    return { invoked, plan: { ...forbidden, message: `${why} ${forbidden.message}` } };
  }
  return { invoked, plan: await planVerb(planner, invoked, context) };
}

function argumentsFor({ name }: AnyAction, { invocation }: Invoked): Readonly<Record<string, string>> {
  const { orInstall: chart = "", ...others } = invocation.args;
  if (name === helmInstallVerb) return { ...others, chart };

  const { createNamespace: _, skipCrds: __, ...ofUpgrade } = others;
  return ofUpgrade;
}
