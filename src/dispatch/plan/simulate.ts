// Simulates the policy question of a command that nobody ran, for `can-i`, `freezes`, `policy why` and policy tests.

import { typedWordQuestions } from "../../approvals/policy/implied.ts";
import { type QuestionInput, toQuestion } from "../../approvals/policy/question.ts";
import type { NamedCommand } from "../../core/named/command.ts";
import type { NamedQuery } from "../../core/named/query.ts";
import { execVerb } from "../../core/policy/pod-commands.ts";
import type { Place, Question } from "../../core/policy/policy.ts";
import type { SimulatedSql } from "../../core/policy/policy-case.ts";
import type { AccessConfig } from "../../core/records/access.ts";
import { type DatabaseScope, isDatabaseVerb } from "../../core/records/sql.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { otherVerbQuestions, planScope } from "./question.ts";
import { systemPlace } from "./read-question.ts";
import { simulateChange } from "./simulate-change.ts";
import { simulateDatabaseCommand } from "./simulate-database.ts";
import { simulateEdits } from "./simulate-edits.ts";
import { simulateGrant } from "./simulate-grant.ts";
import { simulatePodCommand } from "./simulate-pod-command.ts";

type SimulatedVerb = Pick<
  AnyAction,
  "name" | "kind" | "params" | "system" | "asks" | "intent" | "alsoDecidedAs" | "access" | "sets" | "typicalPlan"
>;

export interface SimulationDeps {
  readonly verbs: ReadonlyMap<string, SimulatedVerb>;
  readonly access: Pick<AccessConfig, "roles" | "namespace">;
  readonly environmentOf: (cluster: string) => string;
  readonly namedCommands?: readonly NamedCommand[];
  readonly namedQueries?: readonly NamedQuery[];
  readonly databases?: readonly DatabaseScope[] | undefined;
}

type SimulationInput = Omit<QuestionInput, "verbKind"> & { readonly typedWord?: string; readonly sql?: SimulatedSql };

/**
 * `input` holds scopes and objects as people name them. This builds the question that the bot would ask for that verb,
 * whether it is a read, a grant, a change or a verb without a target.
 */
export function simulateQuestion(deps: SimulationDeps, { typedWord, sql, ...input }: SimulationInput): Question {
  const { waiting, ...others } = input;
  const action = deps.verbs.get(input.verb);
  if (action === undefined) throw new Error(`${input.verb} is no verb`);
  if (isDatabaseVerb(input.verb)) {
    const { databases = [], namedQueries = [], environmentOf } = deps;
    const question = toQuestion({ typed: input.verb, ...others, verbKind: action.kind });
    return simulateDatabaseCommand(question, { databases, namedQueries, environmentOf, sql });
  }
  if (input.verb !== "breakglass") {
    const question = simulateVerb(deps, action, { typed: input.verb, ...others, verbKind: action.kind });
    const words = typedWordQuestions([input.verb, typedWord], question, input.args);
    return words.length === 0 ? question : { ...question, implied: [...(question.implied ?? []), ...words] };
  }
  // Break-glass has no place of its own. It is decided on the plan of the waiting request.
  if (waiting === undefined) return toQuestion({ ...others, verbKind: action.kind });
  const plan = simulateQuestion(deps, { ...others, verb: waiting, ...(sql && { sql }) });
  return { ...plan, verb: input.verb, verbKind: action.kind, waiting: plan.verb };
}

function simulateVerb(
  { access, environmentOf, namedCommands }: SimulationDeps,
  action: SimulatedVerb,
  input: QuestionInput,
): Question {
  const { verb, places } = input;
  if (verb === "grant" || verb === "extend") {
    const plan = simulateGrant(access, input);
    const scope = planScope(plan, { environmentOf, clustersOf: () => [] });
    const args = { ...scopeArg(places), ...input.args };
    return toQuestion({
      ...input,
      verb: "grant",
      typed: "grant",
      args,
      places: scope.places,
      risks: [...input.risks, ...scope.risks],
    });
  }
  if (verb === execVerb) return simulatePodCommand(toQuestion(input), namedCommands);
  if (verb === "reschedule")
    return toQuestion({ ...input, ...placesFor(action, input), verb: "schedule", typed: "schedule" });
  const scope = { ...placesFor(action, input), risks: input.risks };
  const { implied: _, ...shared } = scope;
  const alsoDecidedAs = [...(action.alsoDecidedAs ?? []), ...(action.typicalPlan?.(input.args).alsoDecidedAs ?? [])];
  const invoked = { action: { ...action, alsoDecidedAs }, invocation: input };
  const others = otherVerbQuestions(invoked, { changes: [], risks: [] }, shared);
  const steps = others.map((step) => ({ ...step, typed: verb, args: { ...windowArgs(input), ...step.args } }));
  return simulateEdits(action, toQuestion({ ...input, ...scope, ...(steps.length === 0 ? {} : { steps }) }));
}

/** A window is a freeze of everything else. */
function windowArgs({ verb, args }: QuestionInput): Question["args"] {
  return verb === "window open" ? { scope: "everything" } : verb === "window close" ? args : {};
}

function placesFor(action: SimulatedVerb, input: QuestionInput): Pick<Question, "places" | "implied"> {
  const { places } = input;
  const system = action.system ?? systemNamed(action, input);
  if (system !== undefined) {
    const scope = places.length === 0 ? [{ cluster: "", environment: "" }] : places;
    return { places: scope.map((place) => systemPlace(system, place)) };
  }
  // An access review reads a cluster, but its start changes only the bot.
  if (!hasPlace(action) || action.name === "access review start") return { places: [] };
  return action.kind === "change" ? simulateChange(action, input) : { places: places.map(toReadPlace) };
}

/** Without a namespace, `--system jaeger` covers everything in that system. */
function systemNamed({ asks = [] }: SimulatedVerb, { args, places }: QuestionInput): string | undefined {
  const isWide = args.namespace === undefined && places.every(({ namespace }) => namespace === null);
  return isWide ? asks.find((name) => name === args.system) : undefined;
}

/** Whether it has a target, or kubectl's --cluster and --namespace. A verb about the bot itself, such as `halt`, has neither. */
function hasPlace({ params }: Pick<SimulatedVerb, "params">): boolean {
  return Object.entries(params).some(([key, { place }]) => place === "target" || key === "cluster");
}

/** A read is decided before anything of the object is known. */
function toReadPlace({ operation: _, replicas: __, ...place }: Place): Place {
  return place.name === "" ? place : { ...place, labels: {}, labelsKnown: false };
}

/** Formats the scope as a command stores it: `on production:shop/`. */
function scopeArg([place]: readonly Place[]): Question["args"] {
  if (place === undefined || place.name !== "") return {};
  return { on: `${place.cluster}:${place.namespace === null ? "" : `${place.namespace}/`}` };
}
