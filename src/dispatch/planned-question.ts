// Plans a command for `can-i` about one object, so that the answer matches what the command would get.

import { newRequestId } from "../core/ids.ts";
import { exactName } from "../core/kube/kube.ts";
import type { Question } from "../core/policy/policy.ts";
import type { Clusters } from "../core/ports/clusters.ts";
import type { SimulatedCommand } from "../core/ports/requests.ts";
import { isRefusal, type Refusal } from "../core/refusal.ts";
import type { CommandContext } from "../core/verbs/context.ts";
import { checkEverAllowed } from "./decide/ever-allowed.ts";
import type { ExecutionDeps } from "./handling.ts";
import { type Invoked, invoke } from "./parse/invoke.ts";
import { parse } from "./parse/parse.ts";
import type { Parsed, Verbs } from "./parse/parsed.ts";
import type { DefaultScope } from "./parse/target-query.ts";
import { questionAbout } from "./plan/question.ts";
import { planTyped } from "./rollback-via-owner.ts";

/** null where verb and target alone make no plan, such as `scale` without a number. */
export async function plannedQuestion(
  planner: Pick<ExecutionDeps, "deps" | "portsFor">,
  { verb, target, args, waiting }: SimulatedCommand,
  commandContext: CommandContext,
): Promise<Question | Refusal | null> {
  const { deps, portsFor } = planner;
  const { person, requestedAt: now } = commandContext;
  if (target.kind !== "object" || waiting !== undefined || Object.keys(args).length > 0) return null;
  const parsed = parse(`${verb} ${exactName(target.object)}`, deps.verbs);
  if (isRefusal(parsed) || parsed.action.kind !== "change" || parsed.typed.target === undefined) return null;
  if (checkEverAllowed(deps, parsed.action, person) !== null) return null;
  const context = { objects: [], cluster: null, namespace: null };
  const typed = await invoke(portsFor(person, parsed.action).clusters, parsed, context);
  if (isRefusal(typed)) return null;
  const occasion = { commandContext: { ...commandContext, requestId: newRequestId(deps.random) }, digestKey: "can-i" };
  const { invoked, plan } = await planTyped(planner, typed, occasion);
  return isRefusal(plan) ? null : questionAbout(deps, invoked, plan, { person, now, dryRun: false });
}

/** `can-i sync website` means the app, as `sync website` does: the target is looked for among that verb's kinds first. */
export async function invokeCanI(
  verbs: Verbs,
  clusters: Clusters,
  { parsed, context }: { readonly parsed: Parsed; readonly context: DefaultScope },
): Promise<Invoked | Refusal> {
  const { action, typed } = parsed;
  const word = (typed.waiting ?? typed.verb)?.toLowerCase();
  const asked = [...verbs.values()].find(({ name }) => name.replaceAll(" ", "-") === word);
  const [own, theirs] = [action.params.target, asked?.params.target?.target];
  if (own?.target === undefined || theirs === undefined) return invoke(clusters, parsed, context);
  const otherwise = theirs.otherwise ?? [];
  const params = { ...action.params, target: { ...own, target: { ...own.target, kinds: theirs.kinds, otherwise } } };
  const found = await invoke(clusters, { ...parsed, action: { ...action, params } }, context);
  return isRefusal(found) && found.code !== "ambiguous-target" ? invoke(clusters, parsed, context) : found;
}
