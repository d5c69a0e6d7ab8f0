// `can-i` about one object: the command is planned, so the answer is the one that the command would get.
import type { Asking } from "../core/action.ts";
import { newRequestId } from "../core/ids.ts";
import { exactName } from "../core/kube.ts";
import type { Question } from "../core/policy.ts";
import type { Wondered } from "../core/ports/requests.ts";
import { isRefusal, type Refusal } from "../core/refusal.ts";
import { whyNeverLet } from "./decide/never-let.ts";
import type { Executing } from "./execute/executing.ts";
import { parse } from "./parse/parse.ts";
import { questionAbout } from "./plan/question.ts";
import { invokeTyped, planTyped } from "./rollback-way.ts";

/** null where verb and target alone make no plan, such as `scale` without a number. */
export async function plannedQuestion(
  planner: Pick<Executing, "deps" | "portsFor">,
  { verb, target, args, waiting }: Wondered,
  asking: Asking,
): Promise<Question | Refusal | null> {
  const { deps, portsFor } = planner;
  const { person, requestedAt: now } = asking;
  if (target.kind !== "object" || waiting !== undefined || Object.keys(args).length > 0) return null;
  const parsed = parse(`${verb} ${exactName(target.object)}`, deps.verbs);
  if (isRefusal(parsed) || parsed.action.kind !== "change" || parsed.typed.target === undefined) return null;
  if (whyNeverLet(deps, parsed.action, person) !== null) return null;
  const context = { objects: [], cluster: null, namespace: null };
  const typed = await invokeTyped(portsFor(person, parsed.action).clusters, parsed, context);
  if (isRefusal(typed)) return null;
  const occasion = { asking: { ...asking, requestId: newRequestId(deps.random) }, digestKey: "can-i" };
  const { invoked, plan } = await planTyped(planner, typed, occasion);
  return isRefusal(plan) ? null : questionAbout(deps, invoked, plan, { person, now, dryRun: false });
}
