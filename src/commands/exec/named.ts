// Turns `exec TARGET NAME KEY=VALUE…` into the command that the configuration names, and asks for missing values.

import { usagePart } from "../../core/hint.ts";
import { fullName, type ObjectRef } from "../../core/kube/kube.ts";
import { fillCommand, formatWorkloadPattern, isForWorkload, type NamedCommand } from "../../core/named/command.ts";
import { formatNamedUsage, readNamedValues } from "../../core/named/values.ts";
import { isRefusal, type Refusal, refuse, refuseValue } from "../../core/refusal.ts";
import type { OwnForm } from "../../core/verbs/action.ts";
import type { KeyValue } from "../../core/verbs/key-values.ts";
import { checkCommandWords } from "../../core/verbs/verbatim.ts";
import { reasonField, valueFields } from "../runbooks/parameter-fields.ts";
import type { WantedCommand } from "./draft.ts";

interface NamedArgs {
  readonly target: ObjectRef;
  readonly name: string | undefined;
  readonly values: readonly KeyValue[] | undefined;
}

/** A rule that permits a name would otherwise permit more than its entry says. */
const fixedByEntry = ["container", "job", "image", "timeout", "script"];
const maxListed = 10;

const findEntry = (all: readonly NamedCommand[], typed: string | undefined) =>
  all.find(({ name }) => name === typed?.toLowerCase());

/** Checks what needs no cluster. The entry is null for a free command. */
export function chooseEntry(
  all: readonly NamedCommand[],
  args: NamedArgs & Readonly<Record<string, unknown>>,
): NamedCommand | null | Refusal {
  const { target, name, values, command } = args;
  if (command !== undefined) {
    if (name === undefined && values === undefined) return null;
    const hint = `For a named command leave out the dashes. ${formatChoices(all, target)}`;
    return refuse("bad-argument", "A name or KEY=VALUE can't go with a command after the dashes.", hint);
  }
  if (name === undefined) return refuse("missing-argument", "COMMAND is missing.", formatChoices(all, target));
  const entry = findEntry(all, name);
  if (entry === undefined) return refuseValue(name, `There is no named command “${name}”.`, formatChoices(all, target));
  const other = isPod(target) ? null : checkWorkload(all, entry, target);
  if (other !== null) return other;
  const flag = fixedByEntry.find((key) => args[key] !== undefined && args[key] !== false);
  if (flag === undefined) return entry;
  return refuse("bad-argument", `The configuration fixes how ${entry.name} runs.`, `Leave out --${flag}.`);
}

const isPod = ({ kind }: ObjectRef): boolean => kind.group === "" && kind.kind === "Pod";

export function checkWorkload(all: readonly NamedCommand[], entry: NamedCommand, workload: ObjectRef): Refusal | null {
  if (isForWorkload(entry, workload)) return null;
  const places = entry.workloads.map(formatWorkloadPattern).slice(0, maxListed).join(", ");
  const hint = `It is for ${places}. ${formatChoices(all, workload)}`;
  return refuse("bad-argument", `${entry.name} is not for ${fullName(workload)}.`, hint);
}

function formatChoices(all: readonly NamedCommand[], target: ObjectRef): string {
  const own = `A command of your own goes after --: \`/ops exec ${fullName(target)} -- ls /tmp\``;
  const fitting = all.filter((entry) => isForWorkload(entry, target));
  const lines = fitting
    .slice(0, maxListed)
    .map((entry) => `\`/ops exec ${fullName(target)} ${formatNamedUsage(entry)}\` ${entry.description}`);
  const hasMore = fitting.length > maxListed || (isPod(target) && all.length > 0);
  return [...lines, ...(hasMore ? ["All named commands: `/ops help exec`"] : []), own].join("\n");
}

export function fillEntry(entry: NamedCommand, { target, values = [] }: NamedArgs): WantedCommand | Refusal {
  const hint = usagePart(`exec ${fullName(target)} ${formatNamedUsage(entry)}`);
  const read = readNamedValues(entry, values, hint);
  const command = isRefusal(read) ? read : fillCommand(entry, read, hint);
  if (isRefusal(command)) return command;
  const { name, description, version, container, timeoutMs } = entry;
  return checkCommandWords(command) ?? { name, description, version, container, timeoutMs, command };
}

/** null without a name: the form that every verb has then offers the names. */
export function buildValuesForm(
  all: readonly NamedCommand[],
  { target, name, values = [] }: NamedArgs,
  reason: string | null | undefined,
): OwnForm | null {
  const entry = findEntry(all, name);
  if (entry === undefined) return null;
  return {
    title: "Run a named command",
    intro: `${entry.name} in ${fullName(target)}: ${entry.description}`,
    text: `exec ${fullName(target)} ${entry.name}`,
    fields: [...valueFields(entry.parameters, values), reasonField(reason)],
  };
}
