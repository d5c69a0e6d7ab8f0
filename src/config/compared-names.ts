// Lists the names that rules compare, each with its place in the file: those that are configured, and those in rules.

import type { Config } from "../core/config/config.ts";
import { listAt, textAt } from "../core/json/json.ts";
import type { Match } from "../core/policy/match.ts";
import type { Path } from "./problem.ts";

export interface ComparedName {
  /** Only names of the same noun are compared with each other. */
  readonly noun: string;
  readonly name: string;
  /** Empty for a name that the bot itself has. */
  readonly path: Path;
}

/** Each noun with a list in the file, and the key of its entries that has the name. */
const sources: readonly (readonly [noun: string, list: readonly string[], key: string])[] = [
  ["environment", ["clusters"], "environment"],
  ["environment", ["databases"], "environment"],
  ["cluster", ["clusters"], "name"],
  // For a membership, the outside system takes the place of the cluster.
  ["cluster", ["access", "targets"], "name"],
  ["system", ["access", "targets"], "name"],
  ["system", ["plugins"], "name"],
  ["database", ["databases"], "name"],
  ["group", ["groups"], "name"],
  ["schedule", ["onCall", "schedules"], "name"],
  ["role", ["access", "roles"], "name"],
  ["account", ["accounts"], "name"],
  ["runbook", ["runbooks"], "name"],
  ["query", ["namedQueries"], "name"],
  ["command", ["podCommands"], "name"],
];

export function listConfiguredNames({ file }: Config, systems: readonly string[]): readonly ComparedName[] {
  const written = sources.flatMap(([noun, list, key]) =>
    listAt(file, ...list).map((entry, index) => ({ noun, name: textAt(entry, key), path: [...list, index, key] })),
  );
  return [...systems.map((name) => ({ noun: "system", name, path: [] })), ...written];
}

export function listNamesInRules({ policy }: Config): readonly ComparedName[] {
  return [
    ...policy.rules.flatMap(({ match }, index) => namesInMatch(match, ["policy", "rules", index, "when"])),
    ...policy.freezes.flatMap(({ match }, index) => namesInMatch(match, ["policy", "freezes", index, "when"])),
    ...(policy.breakGlass ? namesInMatch(policy.breakGlass.match, ["breakglass", "when"]) : []),
  ];
}

function namesInMatch(match: Match, path: Path): readonly ComparedName[] {
  const named = (noun: string, names: readonly string[] | undefined, ...keys: Path): readonly ComparedName[] =>
    (names ?? []).map((name) => ({ noun, name, path: [...path, ...keys] }));
  return [
    ...named("environment", match.environments, "environments"),
    ...named("cluster", match.clusters, "clusters"),
    ...named("system", match.system, "system"),
    ...named("database", match.databases, "databases"),
    ...named("group", match.groups, "groups"),
    ...named("schedule", match.onCall, "onCall"),
    ...Object.entries(match.args).flatMap(([argument, values]) => named(argument, values, "args", argument)),
    ...named("label", Object.keys(match.labels), "labels"),
    ...named("label", match.withoutLabels, "withoutLabels"),
    ...Object.entries(match.labels).flatMap(([key, value]) => named(`label ${key}`, [value], "labels", key)),
  ];
}
