// Turns a parsed command into an invocation: resolves targets, reads arguments, and builds the form that is stored.

import { textAt } from "../../core/json/json.ts";
import { exactName, fullName, type ObjectRef } from "../../core/kube/kube.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import type { Invocation } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { type Param, readArgs, type Target } from "../../core/verbs/params.ts";
import { findAccessScope } from "./access-place.ts";
import { commandText } from "./command-text.ts";
import { backToText, isText } from "./last-word.ts";
import type { Parsed } from "./parsed.ts";
import { inEnvironment } from "./promotion.ts";
import { resolveTarget } from "./resolve.ts";
import { resolveInClusters } from "./several-clusters.ts";
import { readTarget } from "./target.ts";
import type { DefaultScope } from "./target-query.ts";
import { exampleText, formatMissingArgument, type Incomplete, needsTarget, withWholeCommand } from "./whole-command.ts";

export interface Invoked {
  readonly action: AnyAction;
  /** What the action's own params read; typed by them, opaque here. */
  readonly args: unknown;
  readonly invocation: Invocation;
  /** Resolved targets by parameter. */
  readonly targets: Readonly<Record<string, Target>>;
}

/** Typed words, with targets found by the grammar's rules: given, from the place, or by being unique. */
export async function invoke(clusters: Clusters, parsed: Parsed, context: DefaultScope): Promise<Invoked | Refusal> {
  const targets: Record<string, Target> = {};
  const typed: Record<string, string> = { ...parsed.typed };
  const said = (): Incomplete => ({ ...parsed, typed });
  for (const [key, param] of Object.entries(parsed.action.params)) {
    const isPlace = param.place === "flag" && param.isTypedOnly !== true && (key === "cluster" || key === "namespace");
    if (isPlace && typed[key] === undefined) {
      const fromPlace = key === "cluster" ? clusterHere(clusters, context) : namespaceHere(typed, context);
      if (fromPlace !== null) typed[key] = fromPlace;
    }
    if (param.target === undefined) continue;
    const resolve = param.target.isInSeveralClusters ? resolveInClusters : resolveTarget;
    const find = param.target.scope === "place" ? findAccessScope : resolve;
    const search = inEnvironment({ clusters, context }, parsed, key);
    if (isRefusal(search)) return search;
    const wanted = {
      verb: parsed.action.name,
      text: typed[key],
      // Of a verb that has the flag itself, as it was typed.
      cluster: parsed.cluster ?? parsed.typed.cluster ?? null,
      namespace: parsed.namespace,
      spec: param.target,
      context: search.context,
      commandWith: (text: string) => commandText(parsed.action, { ...parsed.typed, [key]: text }, parsed),
    };
    let target = await find(search.clusters, wanted);
    if (isRefusal(target) && isText(param.target, target) && typed[key] !== undefined) {
      backToText(param.target, typed, key);
      target = await find(clusters, { ...wanted, text: undefined });
    }
    if (isRefusal(target)) return needsTarget(said(), key, target);
    targets[key] = target;
    const exact = exactTarget(target);
    if (exact !== null) typed[key] = exact;
  }
  const done = finish(parsed.action, typed, targets);
  if (!isRefusal(done)) return done;
  // What was typed stays as it was; of what the place gave, only the target is said.
  const given = Object.entries(typed).filter(([key]) => Object.hasOwn(targets, key));
  const whole = { ...said(), typed: { ...Object.fromEntries(given), ...parsed.typed } };
  if (done.code !== "missing-argument") return withWholeCommand(whole, done);
  return refuse(done.code, formatMissingArgument(whole) ?? done.message, exampleText(whole));
}

/** The channel's cluster, else the only or default one: filled in before the policy is asked, so that it is asked about it. */
function clusterHere(clusters: Clusters, context: DefaultScope): string | null {
  const all = clusters.all();
  const chosen = all.length === 1 ? all[0] : all.find((info) => info.isDefault);
  return context.cluster ?? chosen?.name ?? null;
}

/** The channel's namespace is one of the channel's cluster, and of no other. */
function namespaceHere(typed: Readonly<Record<string, string>>, context: DefaultScope): string | null {
  const isHere = context.cluster === null || typed.cluster === context.cluster;
  return isHere && typed.allNamespaces === undefined ? context.namespace : null;
}

/** Resolves a stored invocation. It uses full names only and reads each object fresh, so nothing is guessed twice. */
export async function invokeAgain(
  clusters: Clusters,
  action: AnyAction,
  invocation: Invocation,
): Promise<Invoked | Refusal> {
  const targets: Record<string, Target> = {};
  for (const [key, param] of Object.entries(action.params)) {
    const text = invocation.args[key];
    if (param.target === undefined || text === undefined) continue;
    const scope = param.target.scope === "object" ? null : exactScope(clusters, text);
    if (scope !== null) {
      targets[key] = scope;
      continue;
    }
    const object = await exactObject(clusters, text);
    if (isRefusal(object)) return object;
    targets[key] = { kind: "object", object };
  }
  return finish(action, invocation.args, targets);
}

function finish(
  action: AnyAction,
  typed: Readonly<Record<string, string>>,
  targets: Readonly<Record<string, Target>>,
): Invoked | Refusal {
  const values = Object.fromEntries(
    Object.entries(targets).map(([key, target]) => [key, valueFor(action.params[key], target)]),
  );
  const args = readArgs(action.params, typed, values);
  if (isRefusal(args)) return args;
  return { action, args, targets, invocation: { verb: action.name, args: typed } };
}

function valueFor(param: Param<unknown> | undefined, target: Target): unknown {
  if (param?.target !== undefined && param.target.scope !== "object") return target;
  return target.kind === "object"
    ? target.object
    : refuse("missing-argument", "This needs a single object.", "Write it as CLUSTER:NAMESPACE/KIND/NAME.");
}

/** `cluster:namespace/` and `cluster:`: a stored scope is never looked for a second time. */
export function exactTarget(target: Target): string | null {
  switch (target.kind) {
    case "object":
      return exactName(target.object);
    case "namespace":
      return `${target.cluster}:${target.namespace}/`;
    case "cluster":
      return `${target.cluster}:`;
    case "everything":
      return null;
  }
}

/** null for what names an object, or a cluster that is not configured any more. */
function exactScope(clusters: Clusters, text: string): Target | null {
  const parts = readTarget(text, () => true);
  if (isRefusal(parts) || parts.name !== null || parts.cluster === null || clusters.get(parts.cluster) === null)
    return null;
  const { cluster, namespace } = parts;
  return namespace === null ? { kind: "cluster", cluster } : { kind: "namespace", cluster, namespace };
}

async function exactObject(clusters: Clusters, text: string): Promise<ObjectRef | Refusal> {
  const parts = readTarget(text, () => true);
  if (isRefusal(parts)) return parts;
  const cluster = parts.cluster === null ? null : clusters.get(parts.cluster);
  if (cluster === null || parts.kind === null || parts.name === null) return gone(text);
  const kind = await cluster.kindOf(parts.kind);
  if (isRefusal(kind)) return kind;
  const locator = {
    cluster: cluster.info.name,
    kind,
    namespace: kind.namespaced ? parts.namespace : null,
    name: parts.name,
  };
  const live = await cluster.read(locator);
  if (isRefusal(live)) return live;
  if (live === null) return gone(fullName(locator));
  return { ...locator, uid: textAt(live, "metadata", "uid") };
}

function gone(text: string): Refusal {
  return refuse("no-such-target", `${text} no longer exists.`, "What runs now: `/ops status`");
}
