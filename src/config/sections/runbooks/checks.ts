// Checks the steps of a runbook against each other and against the rest of the configuration.

import type { Config } from "../../../core/config/config.ts";
import { listAt, textAt } from "../../../core/json/json.ts";
import { execVerb } from "../../../core/policy/pod-commands.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { findPlaceholders } from "../../../core/runbooks/fill.ts";
import type { Runbook, RunbookStep, Task } from "../../../core/runbooks/runbook.ts";
import type { AnyAction } from "../../../core/verbs/action.ts";
import type { TypedArgs } from "../../../core/verbs/context.ts";
import { prefixProblemPaths } from "../../checks.ts";
import type { Path, Problem } from "../../problem.ts";
import { checkKnownName, unknownNameProblem } from "../../suggestion.ts";

/** Parses a command into its verb and `--cluster`, or refuses it as a runbook step. */
export type StepCommand = (
  text: string,
) => { readonly action: AnyAction; readonly cluster: string | null; readonly typed?: TypedArgs } | Refusal;

interface RunbookCheckContext {
  readonly config: Config;
  readonly stepCommand: StepCommand | undefined;
}

export function runbookProblems(config: Config, stepCommand?: StepCommand): readonly Problem[] {
  const accounts = config.accounts.map(({ name }) => name);
  const accountProblems = ({ account }: { readonly account: string }) =>
    checkKnownName(["account"], "account", account, accounts);
  const singleRunbookProblems = (runbook: Runbook) => [
    ...accountProblems(runbook),
    ...clusterProblems(["cluster"], runbook.cluster, config),
    ...stepProblems(runbook, { config, stepCommand }),
  ];
  return [
    ...(config.schedules === null ? [] : prefixProblemPaths(["schedules"], accountProblems(config.schedules))),
    ...config.runbooks.flatMap((runbook, index) =>
      prefixProblemPaths(["runbooks", index], singleRunbookProblems(runbook)),
    ),
  ];
}

function clusterProblems(path: Path, cluster: string | null, { clusters }: Config): readonly Problem[] {
  const names = clusters.map(({ name }) => name);
  return cluster === null || findPlaceholders(cluster).length > 0
    ? []
    : checkKnownName(path, "cluster", cluster, names);
}

function stepProblems(runbook: Runbook, context: RunbookCheckContext): readonly Problem[] {
  const all = [...runbook.steps, ...runbook.finally];
  const earlierTasks = new Map<string, Task>();
  const undoOfProblems = (name: string): readonly Problem[] => {
    const undoneTask = earlierTasks.get(name);
    if (undoneTask !== undefined) return problemAt("undoOf", checkBuiltInUndo(name, undoneTask, context));
    if (!all.some((other) => other.name === name))
      return [unknownNameProblem(["undoOf"], "step", name, [...earlierTasks.keys()])];
    return problemAt("undoOf", `Step “${name}” has not run at this point. Name an earlier step.`);
  };
  return all.flatMap((step, index) => {
    const { name, task, undo } = step;
    const isFinal = index >= runbook.steps.length;
    const problems = [
      ...problemAt("name", earlierTasks.has(name) ? `There are two steps named “${name}”; rename one.` : null),
      ...(task.kind === "undo-of" ? undoOfProblems(task.step) : taskProblems(task, context)),
      ...(isFinal && undo !== null
        ? problemAt("undo", "Steps of “finally” are never undone; remove “undo”.")
        : undoProblems(step, context)),
    ];
    earlierTasks.set(name, task);
    return prefixProblemPaths(isFinal ? ["finally", index - runbook.steps.length] : ["steps", index], problems);
  });
}

function undoProblems({ name, task, undo }: RunbookStep, context: RunbookCheckContext): readonly Problem[] {
  if (undo === null) return [];
  if (undo.kind === "undo-of" || !isChange(task, context))
    return problemAt("undo", checkBuiltInUndo(name, task, context));
  return prefixProblemPaths(["undo"], taskProblems(undo, context));
}

function checkBuiltInUndo(name: string, task: Task, context: RunbookCheckContext): string | null {
  if (!isChange(task, context)) return `Step “${name}” changes nothing, so there is nothing to undo.`;
  return task.kind === "http" ? `The bot can't know what undoes the HTTP call “${name}”. Write that call out.` : null;
}

/** A refused command counts as a change, so that only the refusal is reported. */
function isChange(task: Task, { stepCommand }: RunbookCheckContext): boolean {
  if (task.kind !== "command") return task.kind === "create" || task.kind === "http" || task.kind === "undo-of";
  const parsed = stepCommand?.(task.command);
  return parsed === undefined || isRefusal(parsed) || parsed.action.kind === "change";
}

function taskProblems(task: Task, { config, stepCommand }: RunbookCheckContext): readonly Problem[] {
  if (task.kind === "approval") {
    const groups = config.policy.groups.map(({ name }) => name);
    return task.from.flatMap((group) => checkKnownName(["approval", "from"], "group", group, groups));
  }
  if (task.kind === "http") return prefixProblemPaths(["http"], callProblems(task, { config, stepCommand }));
  if (task.kind !== "command" || stepCommand === undefined) return [];
  const parsed = stepCommand(task.command);
  if (isRefusal(parsed)) return problemAt("command", `${parsed.message} ${parsed.hint}`);
  const { name, params, runsText } = parsed.action;
  const takesManifest = Object.values(params).some(({ place }) => place === "document");
  if (takesManifest && task.manifest === null) return problemAt("command", `“${name}” needs “manifest” beside it.`);
  if (!takesManifest && task.manifest !== null) return problemAt("manifest", `“${name}” takes no manifest; remove it.`);
  const named = (runsText && parsed.typed?.[runsText.namedBy]) ?? "";
  const [noun, entries] =
    name === execVerb ? ["named command", config.podCommands] : ["named query", config.namedQueries];
  const known = entries.map((entry) => entry.name);
  return [
    ...clusterProblems(["command"], parsed.cluster, config),
    ...(named === "" || named.includes("{{") ? [] : checkKnownName(["command"], noun, named, known)),
  ];
}

/** An HTTP step runs as the verb `call`, which validates the path. */
function callProblems(
  { endpoint, method, path, body }: Task & { kind: "http" },
  context: RunbookCheckContext,
): readonly Problem[] {
  const endpoints = listAt(context.config.file, "endpoints").map((entry) => textAt(entry, "name") || "endpoints");
  const call = context.stepCommand?.(`call ${method} "${path}"`);
  return [
    ...checkKnownName(["endpoint"], "endpoint", endpoint, endpoints),
    ...problemAt("path", isRefusal(call) ? call.message : null),
    ...problemAt("body", method === "GET" && body !== null ? "A GET has no body; remove it." : null),
  ];
}

function problemAt(key: string, message: string | null): readonly Problem[] {
  return message === null ? [] : [{ path: [key], message }];
}
