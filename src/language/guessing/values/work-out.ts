// Makes the commands of a guess exact: totals for relative values, revisions for versions, claims for a workload's disk.
// The result rests on what the cluster has at this moment, so it is only ever offered.

import { asOffer, isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import { checkEverAllowed } from "../../../dispatch/decide/ever-allowed.ts";
import { observeRead } from "../../../dispatch/lookups/observe-read.ts";
import type { Parsed } from "../../../dispatch/resolve/parsed.ts";
import { invoke } from "../../parse/invoke.ts";
import { wholeText } from "../../parse/next-command.ts";
import { parse } from "../../parse/parse.ts";
import { findWorkloadClaims } from "../names/claims.ts";
import { type Asker, type Reading, toReading } from "../names/resolution.ts";
import { findSteps, findVersion, revisionParams } from "./open-values.ts";
import { type WorkedOut, workOutTotals } from "./totals.ts";
import { findRevisions } from "./versions.ts";

/** A prefix may match many targets, and each costs a read. */
const maxTargets = 5;

/** Returns the same reading if it has nothing to work out. A refusal is an offer, to be shown in place of any other. */
export async function workOut(asker: Asker, reading: Reading): Promise<Reading | Refusal> {
  const all = reading.commands.map((command) => parse(escapedText(command), asker.handling.deps.verbs));
  const commands = all.filter((parsed): parsed is Parsed => !isRefusal(parsed));
  const isOpen = (parsed: Parsed): boolean =>
    findSteps(parsed).length > 0 || findVersion(parsed) !== null || parsed.action.name === "expand";
  if (!commands.some(isOpen)) return reading;
  const targeted = (await Promise.all(commands.map((parsed) => withClaims(asker, parsed)))).flat();
  const results = await Promise.all(targeted.slice(0, maxTargets).map((parsed) => workOutCommand(asker, parsed)));
  const done = results.filter((result): result is WorkedOut => !isRefusal(result));
  const exact = done.flatMap((result) => result.commands);
  if (exact.length > 0 && exact.every((parsed) => commands.includes(parsed)) && done.length === results.length)
    return reading;
  const more = targeted.length > maxTargets ? `Only the first ${maxTargets} of ${targeted.length} were looked at.` : "";
  const notes = [reading.note, ...results.map((result) => (isRefusal(result) ? result.message : result.note)), more];
  const note = [...new Set(notes)].filter(Boolean).join("\n");
  const [refusal] = results.filter(isRefusal);
  const isSure = reading.isSure && exact.length === 1;
  return toReading(exact, { note, isSure }) ?? (refusal === undefined ? reading : asOffer(refusal));
}

async function withClaims(asker: Asker, parsed: Parsed): Promise<readonly Parsed[]> {
  const isAllowed = checkEverAllowed(asker.handling.deps, parsed.action, asker.person) === null;
  const isWorkload =
    parsed.action.name === "expand" &&
    parsed.typed.target !== undefined &&
    isAllowed &&
    isRefusal(await findTarget(asker, parsed));
  const claims = isWorkload ? await findWorkloadClaims(asker, parsed) : [];
  if (claims.length === 0) return [parsed];
  return claims.map((target) => ({ ...parsed, cluster: null, namespace: null, typed: { ...parsed.typed, target } }));
}

async function workOutCommand(asker: Asker, parsed: Parsed): Promise<WorkedOut | Refusal> {
  const version = findVersion(parsed);
  if (version === null && findSteps(parsed).length === 0) return { commands: [parsed], note: "" };
  // A person who may never use the verb must not learn from it what exists.
  const denied = checkEverAllowed(asker.handling.deps, parsed.action, asker.person);
  if (denied !== null) return denied;
  if (version !== null) return workOutRevision(asker, parsed, version);
  const target = await findTarget(asker, parsed);
  return isRefusal(target) ? target : workOutTotals(asker, parsed, target);
}

async function findTarget({ handling, person, context }: Asker, parsed: Parsed) {
  const { action } = parsed;
  const params = Object.fromEntries(Object.entries(action.params).filter(([, param]) => param.target !== undefined));
  const typed = Object.fromEntries(Object.entries(parsed.typed).filter(([key]) => key in params));
  const { clusters } = handling.portsFor(person, action);
  const invoked = await invoke(clusters, { ...parsed, typed, action: { ...action, params } }, context);
  const target = isRefusal(invoked) ? null : invoked.targets.target;
  if (target?.kind === "object") return target.object;
  // The resolver's own choices would repeat the command without its values.
  const { code, message } = isRefusal(invoked)
    ? invoked
    : ({ code: "missing-argument", message: "Which one?" } as const);
  return refuse(code, message, "Say it again with the target's exact name. What runs: `/ops status`");
}

async function workOutRevision(asker: Asker, parsed: Parsed, version: string): Promise<WorkedOut | Refusal> {
  const { key = "", history = "" } = revisionParams[parsed.action.name] ?? {};
  const action = asker.handling.deps.verbs.get(history);
  if (action === undefined) throw new Error(`${parsed.action.name} has no history`);
  const withRevision = (text: string): Parsed => ({ ...parsed, typed: { ...parsed.typed, [key]: text } });
  const typed = Object.fromEntries(Object.entries(parsed.typed).filter(([name]) => name in action.params));
  const read = { ...parsed, action, typed, reason: null, dryRun: false };
  const observed = await observeRead(asker.handling, asker, read);
  const name = (typed.target ?? typed.release ?? "it").replace(/^.*[:/]/, "");
  const revisions = (observed && action.revisionVersions?.(observed.facts)) ?? [];
  const found = findRevisions({ name, revisions, command: wholeText(read) }, version);
  if (isRefusal(found)) return found;
  if (found !== null) return { commands: found.numbers.map(String).map(withRevision), note: found.note };
  if (!isRefusal(parsed.action.params[key]?.read(version))) return { commands: [parsed], note: "" };
  const target = "target" in parsed.action.params ? await findTarget(asker, parsed) : null;
  const hint = `Type the revision's number: \`/ops ${wholeText(withRevision("REVISION"))}\``;
  const message = `The bot can't read the revisions of ${name} with your rights, so it can't find the one you mean.`;
  return isRefusal(target) ? target : refuse("no-such-revision", message, hint);
}
