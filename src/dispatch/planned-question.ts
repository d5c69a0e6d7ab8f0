// Plans a command for `can-i` about one object, so that the answer matches what the command would get.

import { newRequestId } from "../core/ids.ts";
import { exactName } from "../core/kube/kube.ts";
import { execVerb } from "../core/policy/pod-commands.ts";
import type { Question } from "../core/policy/policy.ts";
import type { Clusters } from "../core/ports/clusters.ts";
import type { SimulatedCommand } from "../core/ports/requests.ts";
import { isRefusal, type Refusal } from "../core/refusal.ts";
import type { CommandContext } from "../core/verbs/context.ts";
import { promotionVerb } from "../core/verbs/verb-names.ts";
import { checkEverAllowed } from "./decide/ever-allowed.ts";
import type { Deps } from "./deps.ts";
import type { ExecutionDeps } from "./handling.ts";
import { buildQuestion } from "./plan/question.ts";
import { planTyped } from "./plan-typed.ts";
import type { Invoked } from "./resolve/invoke-again.ts";
import { meansNamespace } from "./resolve/kind-names.ts";
import type { Parsed } from "./resolve/parsed.ts";
import type { DefaultScope } from "./resolve/target-query.ts";

/** Returns null if the verb and target alone make no plan, such as `scale` without a number. */
export async function plannedQuestion(
  planner: Pick<ExecutionDeps, "deps" | "portsFor">,
  { verb, target, args, waiting, kind, sets }: SimulatedCommand,
  commandContext: CommandContext,
): Promise<Question | Refusal | null> {
  const { deps, portsFor } = planner;
  const { person, requestedAt: now } = commandContext;
  const object = typedObject({ verb, target, ...(kind && { kind }) });
  if (object === null || (waiting ?? sets) !== undefined) return null;
  if (verb !== promotionVerb && verb !== execVerb && Object.keys(args).length > 0) return null;
  if (!/^\w[\w.-]*$/.test(args.name ?? "free")) return null;
  const environment = args.to ?? deps.clusters.get(object.cluster)?.info.environment;
  const to = verb === promotionVerb ? ` to ${environment}` : "";
  // No rule sees a free command's text, so any text gets the same answer.
  const text = verb === execVerb ? ` ${args.name ?? "-- true"}` : "";
  const parsed = deps.language.parse(`${verb} ${object.name}${to}${text}`, deps.verbs);
  if (isRefusal(parsed) || parsed.action.kind !== "change" || parsed.typed.target === undefined) return null;
  if (checkEverAllowed(deps, parsed.action, person) !== null) return null;
  const context = { objects: [], cluster: null, namespace: null };
  const typed = await deps.language.invoke(portsFor(person, parsed.action).clusters, parsed, context);
  if (isRefusal(typed)) return null;
  const actionContext = {
    commandContext: { ...commandContext, requestId: newRequestId(deps.random) },
    digestKey: "can-i",
  };
  const { invoked, plan } = await planTyped(planner, typed, actionContext);
  return isRefusal(plan) ? null : buildQuestion(deps, invoked, plan, { person, now, dryRun: false });
}

function typedObject({ verb, target, kind }: Pick<SimulatedCommand, "verb" | "target" | "kind">) {
  if (target.kind === "namespace" && verb === "delete" && kind === "namespaces")
    return { cluster: target.cluster, name: `${target.cluster}:namespaces/${target.namespace}` };
  return target.kind === "object" && !kind ? { cluster: target.object.cluster, name: exactName(target.object) } : null;
}

interface VerbQuery {
  readonly parsed: Parsed;
  readonly context: DefaultScope;
}

/** `can-i delete pods` asks about a kind, unless a workload or a namespace has that name. */
export async function invokeAboutVerb(
  deps: Pick<Deps, "verbs" | "language">,
  clusters: Clusters,
  query: VerbQuery,
): Promise<Invoked | Refusal> {
  const { parsed, context } = query;
  const { target: word, ...typed } = parsed.typed;
  if (word === undefined || typed.kind !== undefined) return invokeOnTarget(deps, clusters, query);
  // For a namespace, `delete` means the object itself, not everything in it.
  if (typed.verb?.toLowerCase() === "delete" && meansNamespace(/([^:/]+)\/[^/]+$/.exec(word)?.[1] ?? ""))
    return deps.language.invoke(clusters, { ...parsed, typed: { ...parsed.typed, kind: "namespaces" } }, context);
  const found = await invokeOnTarget(deps, clusters, query);
  if (!isRefusal(found) || found.code === "ambiguous-target" || !(await isKind(clusters, word))) return found;
  const { service: _, ...place } = context;
  return deps.language.invoke(clusters, { ...parsed, typed: { ...typed, kind: word } }, { ...place, objects: [] });
}

async function isKind(clusters: Clusters, word: string): Promise<boolean> {
  if (/[:/]/.test(word)) return false;
  const kinds = await Promise.all(clusters.all().map(({ name }) => clusters.get(name)?.kindOf(word)));
  return kinds.some((kind) => kind !== undefined && !isRefusal(kind));
}

/** `can-i sync website` means the app, as `sync website` does: the target is looked for among that verb's kinds first. */
async function invokeOnTarget(
  deps: Pick<Deps, "verbs" | "language">,
  clusters: Clusters,
  { parsed, context }: VerbQuery,
): Promise<Invoked | Refusal> {
  const { action, typed } = parsed;
  const word = (typed.waiting ?? typed.verb)?.toLowerCase();
  const askedVerb = [...deps.verbs.values()].find(({ name }) => name.replaceAll(" ", "-") === word);
  const [own, theirs] = [action.params.target, askedVerb?.params.target?.target];
  if (own?.target === undefined || theirs === undefined) return deps.language.invoke(clusters, parsed, context);
  const otherwise = theirs.otherwise ?? [];
  const params = { ...action.params, target: { ...own, target: { ...own.target, kinds: theirs.kinds, otherwise } } };
  const found = await deps.language.invoke(clusters, { ...parsed, action: { ...action, params } }, context);
  return isRefusal(found) && found.code !== "ambiguous-target"
    ? deps.language.invoke(clusters, parsed, context)
    : found;
}
