// Parses the arguments that name a runbook and its values, a run or a schedule.

import { parseRequestId } from "../../../core/ids.ts";
import type { Refusal } from "../../../core/refusal.ts";
import { isRefusal, refuse, refuseValue } from "../../../core/refusal.ts";
import type { Runbook } from "../../../core/runbooks/runbook.ts";
import { nearest } from "../../../core/text/nearest.ts";
import type { SettleContext } from "../../../core/verbs/action.ts";
import { orCommands } from "../../../core/verbs/command-text.ts";
import { readValues } from "./values.ts";

interface RunbookArgs {
  readonly runbook?: string | undefined;
  readonly values?: string | undefined;
}

export function findRunbook(runbooks: readonly Runbook[], typed: string): Runbook | Refusal {
  const name = typed.toLowerCase();
  const found = runbooks.find((runbook) => runbook.name === name);
  if (found !== undefined) return found;
  const similarNames = nearest(
    name,
    runbooks.map((runbook) => runbook.name),
  );
  const cronJobHint = /^[a-z0-9][a-z0-9.-]*$/.test(name) ? `If it is a CronJob: \`/ops run cronjob/${name}\`. ` : "";
  const hint =
    similarNames.length > 0 ? `Did you mean ${orCommands(similarNames.map((candidate) => `run ${candidate}`))}? ` : "";
  return refuse(
    "no-such-target",
    `There is no runbook “${typed}”.`,
    `${hint}${cronJobHint}Runbooks: \`/ops runbooks\``,
  );
}

export function chosenRunbook(
  runbooks: readonly Runbook[],
  args: RunbookArgs,
): { runbook: Runbook; values: Readonly<Record<string, string>> } | Refusal {
  const runbook = findRunbook(runbooks, args.runbook ?? "");
  if (isRefusal(runbook)) return runbook;
  const given = parsePairs(args.values ?? "", runbook);
  const values = isRefusal(given) ? given : readValues(runbook, Object.fromEntries(given));
  return isRefusal(values) ? values : { runbook, values };
}

export function checkNoScopeFlags({
  cluster,
  namespace,
}: Pick<SettleContext, "cluster" | "namespace">): Refusal | null {
  if (cluster === null && namespace === null) return null;
  return refuse(
    "unknown-flag",
    "--cluster and --namespace can't move a runbook or a schedule: it says itself where it works.",
    "A runbook may have a parameter for that: `/ops runbooks`",
  );
}

/** Parses `key=value` pairs. A value extends to the next `key=`. */
export function parsePairs(text: string, { name }: Runbook): ReadonlyMap<string, string> | Refusal {
  const pairs = new Map<string, string>();
  const hint = `Its parameters: \`/ops runbooks ${name}\``;
  for (const pair of text === "" ? [] : text.split(/ (?=[\w-]{1,64}=)/)) {
    const [, key, value = ""] = /^([\w-]+)=(.*)$/s.exec(pair) ?? [];
    if (key === undefined) return refuseValue(pair, `“${pair}” is not written as key=value.`, hint);
    if (pairs.has(key)) return refuse("bad-argument", `The parameter ${key} is given twice.`, hint);
    pairs.set(key, value);
  }
  return pairs;
}

export const runIdParam = { usage: "RUN", summary: "the run's id, such as r-4k7m2qx", hasExample: true };
export const scheduleParam = { usage: "SCHEDULE", summary: "the schedule's id, such as r-4k7m2qx", hasExample: true };

export function readRunId(text: string): string | Refusal {
  const [, request = "", number = ""] = /^((?:r-)?\w{7})(-\d{1,6})?$/i.exec(text) ?? [];
  const id = parseRequestId(request);
  return id === null ? noSuchRun(text) : `${id}${number}`;
}

export function noSuchRun(id: string): Refusal {
  return refuse("no-such-request", `There is no run “${id}”.`, "Recent runs: `/ops runs`");
}

export function noSuchSchedule(id: string): Refusal {
  return refuse("no-such-schedule", `There is no active schedule ${id}.`, "Schedules: `/ops schedules`");
}
