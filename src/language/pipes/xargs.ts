// Turns `get … | xargs kubectl delete` into one button for exactly the listed objects. Nothing is requested.

import type { Locator } from "../../core/kube/kube.ts";
import { typedName } from "../../core/kube/kube.ts";
import type { Message } from "../../core/messages/message.ts";
import type { CommandInput } from "../../core/ports/surface.ts";
import { type Choice, isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { escapedText } from "../../core/verbs/command-text.ts";
import { checkEverAllowed } from "../../dispatch/decide/ever-allowed.ts";
import { mayShow } from "../../dispatch/decide/may-read.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";
import { commandText } from "../../dispatch/resolve/command-text.ts";
import type { Invoked } from "../../dispatch/resolve/invoke-again.ts";
import type { Parsed } from "../../dispatch/resolve/parsed.ts";
import { clusterFor } from "../../kubernetes/live/cluster-scope.ts";
import { findAsker } from "../guessing/names/resolution.ts";
import { invoke } from "../parse/invoke.ts";
import { fitsButton } from "../parse/verbatim/parse.ts";
import { isCut } from "./filter.ts";
import { runStages } from "./filter-printed.ts";
import type { Pipe } from "./stages.ts";
import { type NamedChange, readXargs } from "./xargs-line.ts";

export interface Listing {
  readonly input: CommandInput;
  /** The `get` that ran, and its whole answer. */
  readonly read: Parsed;
  readonly answer: Message;
  readonly pipe: Pipe;
}

export interface ListedChange {
  readonly choice: Choice;
  readonly note: string;
}

const noButton = (message: string, hint = ""): Refusal => refuse("bad-argument", message, hint);

/** Returns null unless the pipe ends in `xargs` with a change that takes several objects. */
export async function offerForListed(
  commandDeps: CommandDeps,
  listing: Listing,
): Promise<ListedChange | Refusal | null> {
  const { deps } = commandDeps;
  const { read, answer, pipe } = listing;
  const xargs = read.action.name === "get" ? readXargs(pipe.leftOut, deps.verbs) : null;
  if (xargs === null || answer.printed === undefined) return null;
  if (isCut(answer)) return noButton("The listing has more rows than the bot has read.", "Narrow it with a selector.");

  const result = await runStages(answer.printed.text.split("\n"), pipe.stages, deps.runJq);
  if (isRefusal(result)) return result;

  const names: readonly string[] = result.lines.join(" ").match(/\S+/g) ?? [];
  const max = xargs.action.params.others?.maxTargets ?? 1;
  if (names.length === 0) return noButton("The listing names no object.");
  if (!names.every((name) => /^\w[\w.:/-]*$/.test(name)) || names.includes("NAME"))
    return noButton("The listing holds more than names.", "Add -o name.");
  if (names.length > max) return noButton(`${xargs.action.name} takes at most ${max} objects at once.`, "List fewer.");

  const change = xargs.withNames(names);
  if (isRefusal(change)) return change;

  const invoked = await resolveListed(commandDeps, listing, change.parsed);
  return isRefusal(invoked) ? invoked : toButton(invoked, change, names.length);
}

/** The names are looked up where they were listed. */
async function resolveListed(
  commandDeps: CommandDeps,
  { input, read }: Listing,
  parsed: Parsed,
): Promise<Invoked | Refusal> {
  if (read.typed.allNamespaces !== undefined)
    return noButton("A name from all namespaces does not tell its object.", "Give both commands the same -n.");

  const { deps } = commandDeps;
  const asker = await findAsker(commandDeps, input.origin);
  if (asker === null) return noButton("The bot can't look up your account now.", "Send the line again.");
  const { person, context } = asker;
  const denied = checkEverAllowed(deps, parsed.action, person);
  if (denied !== null) return denied;

  const { clusters } = commandDeps.portsFor(person, parsed.action);
  const cluster = clusterFor(clusters, read.typed.cluster ?? read.cluster ?? context.cluster ?? undefined);
  if (isRefusal(cluster)) return cluster;

  const listed = { cluster: cluster.info.name, namespace: read.typed.namespace ?? read.namespace };
  const differing = (["cluster", "namespace"] as const).find((key) => parsed[key] && parsed[key] !== listed[key]);
  if (differing !== undefined)
    return noButton(`The two commands don't name the same ${differing}.`, `Give both the same --${differing}.`);

  const scope = { ...context, objects: [], mayShow: mayShow.bind(null, deps, person) };
  return invoke(clusters, { ...parsed, ...listed }, scope);
}

function toButton(invoked: Invoked, change: NamedChange, listed: number): ListedChange | Refusal {
  const { action, invocation, targets } = invoked;
  const objects = Object.values(targets).flatMap((target) => (target.kind === "object" ? [target.object] : []));
  const [first] = objects;
  if (first === undefined || objects.length !== listed)
    return noButton("The listing has a name more than once.", "Give both commands the same -n.");

  // A button holds 2,000 characters, so a place that all share is named once.
  const isOnePlace = objects.every(({ namespace }) => namespace === first.namespace);
  const [target = "", ...others] = objects.map(isOnePlace ? withoutPlace : typedName);
  const typed = { ...invocation.args, target, ...(others.length > 0 && { others: others.join(" ") }) };
  const extras = isOnePlace ? { ...change.parsed, place: first } : change.parsed;
  const command = escapedText(commandText(action, typed, extras));
  if (!fitsButton(command)) return noButton("Their names don't fit a button.", "List fewer, or use a selector.");

  const label = `${action.name} ${counted(listed, "object")}${change.parsed.dryRun ? " --dry-run" : ""}`;
  return { choice: { label, command }, note: change.note };
}

const withoutPlace = (object: Locator): string => typedName({ ...object, namespace: null }).replace(/^[^:]+:/, "");
