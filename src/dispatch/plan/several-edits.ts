// Plans one command that edits several objects. Each is first planned alone, so that none takes another way in company.

import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import { exactName } from "../../core/kube/kube.ts";
import { findCommit } from "../../core/records/git.ts";
import { releaseIn } from "../../core/records/helm.ts";
import type { Invocation, Plan } from "../../core/records/plan.ts";
import { asOffer, type Choice, isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { formatList } from "../../core/text/format-list.ts";
import { counted } from "../../core/text/plural.ts";
import { escapedText } from "../../core/verbs/command-text.ts";
import { lengthArgument } from "../../core/verbs/edit-length.ts";
import { joinTargets, splitByTarget } from "../../core/verbs/more-targets.ts";
import { commandText } from "../resolve/command-text.ts";
import { invokeAgain } from "../resolve/invoke-again.ts";
import type { EditPlanning, PlanInput } from "./plan-input.ts";

type Args = Invocation["args"];
type PlanEdit = (planning: EditPlanning) => Promise<Plan | Refusal>;

interface Alone {
  readonly args: Args;
  readonly plan: Plan | Refusal;
}

const concurrency = 4;
const maxNamed = 5;
const maxHighlights = 3;
/** Slack's limit for a button's value. */
const maxButtonLength = 2_000;

export async function planSeveral(planning: EditPlanning, whole: Args, planEdit: PlanEdit): Promise<Plan | Refusal> {
  const { ports, input, build } = planning;
  const { isStep, isAhead } = input.commandContext;
  if (isStep || isAhead) return refuse("bad-argument", "A step changes one workload.", "Give each a step of its own.");

  const commands = splitByTarget(input.action, whole);
  if (lengthArgument(input.args) !== undefined) {
    const message = "Nothing was requested: a change for a time takes one workload.";
    const choices = commands.flatMap((args) => toChoice(input, nameOf(args), [args]));
    return asOffer(refuse("no-exact-undo", message, "Request each by itself, or leave out “for”.", choices));
  }

  const each = await mapConcurrently(commands, concurrency, async (args): Promise<Alone> => {
    const alone = await inputFor(planning, args);
    return { args, plan: isRefusal(alone) ? alone : await planEdit({ ...planning, input: alone }) };
  });
  const failure = each.map(({ plan }) => plan).find((plan) => isRefusal(plan) && plan.code !== "already-so");
  const obstacle = failure ?? checkAllDirect(input, each);
  if (obstacle !== null) return obstacle;

  const plan = await build(ports, input);
  if (isRefusal(plan)) return plan;
  return withLinesOfEach(plan, each);
}

async function inputFor({ ports, input }: EditPlanning, args: Args): Promise<PlanInput | Refusal> {
  const invoked = await invokeAgain(ports.clusters, input.action, { verb: input.action.name, args });
  if (isRefusal(invoked)) return invoked;

  const alone = { ...input, args: invoked.args, invocation: invoked.invocation };
  const approved = input.commandContext.approved?.filter(
    (change) => change.kind === "object" && exactName(change.object) === args.target,
  );
  return approved === undefined ? alone : { ...alone, commandContext: { ...input.commandContext, approved } };
}

const nameOf = ({ target = "" }: Args): string => target.slice(target.lastIndexOf("/") + 1);

/** Returns why the edit can't be one call among others, or null. */
function findOtherWay({ plan }: Alone): string | null {
  if (isRefusal(plan)) return null;
  if (findCommit(plan.changes) !== undefined) return "goes through Git";
  if (releaseIn(plan.changes) !== undefined) return "goes through Helm";
  return (plan.takes ?? plan.timed) === undefined ? null : "has a value for a time";
}

function checkAllDirect(input: PlanInput, each: readonly Alone[]): Refusal | null {
  const apart = each.filter((one) => findOtherWay(one) !== null);
  if (apart.length === 0) return null;

  const reasons = apart.map((one) => `${nameOf(one.args)} ${findOtherWay(one)}`);
  const rest = each.filter((one) => !apart.includes(one) && !isRefusal(one.plan)).map(({ args }) => args);
  const choices = [
    ...(rest.length === 0 ? [] : toChoice(input, formatList(rest.map(nameOf), 2), rest)),
    ...apart.flatMap(({ args }) => toChoice(input, nameOf(args), [args])),
  ];
  const message = `Nothing was requested: ${formatList(reasons, maxNamed)}.`;
  return asOffer(refuse("unsupported-strategy", message, "Such a workload needs a request of its own.", choices));
}

function toChoice({ action, commandContext }: PlanInput, names: string, all: readonly Args[]): readonly Choice[] {
  const extras = { reason: commandContext.reason ?? null };
  const command = escapedText(commandText(action, joinTargets(action, all), extras));
  return command.length > maxButtonLength ? [] : [{ label: `${action.name} ${names}`, command }];
}

/** What a card says about an object alone, it also says among others. Lines that don't fit become notes. */
function withLinesOfEach(whole: Plan, each: readonly Alone[]): Plan {
  const own = listOwnLines("highlights", whole, each);
  const shown = own.slice(0, maxHighlights);
  const further = own.slice(maxHighlights);
  if (further.length > 0) shown.push(`See Details for ${counted(further.length, "more note")}.`);

  return {
    ...whole,
    highlights: [...(whole.highlights ?? []), ...shown],
    notes: [...further, ...whole.notes, ...listOwnLines("notes", whole, each)],
  };
}

function listOwnLines(key: "highlights" | "notes", whole: Plan, each: readonly Alone[]): readonly string[] {
  const all = each.flatMap(({ args, plan }) => {
    const lines = isRefusal(plan) ? [] : (plan[key] ?? []);
    return lines.filter((line) => !whole[key]?.includes(line)).map((line) => ({ name: nameOf(args), line }));
  });

  const byLine = Map.groupBy(all, ({ line }) => line);
  return [...byLine].map(([line, found]) => `${found.map(({ name }) => name).join(", ")}: ${line}`);
}
