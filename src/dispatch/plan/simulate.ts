// Simulates the policy question of a command that nobody ran, for `can-i`, `freezes`, `policy why` and policy tests.
import { typedWordQuestions } from "../../approvals/policy/implied.ts";
import { type QuestionInput, toQuestion } from "../../approvals/policy/question.ts";
import type { Place, Question } from "../../core/policy/policy.ts";
import type { AccessConfig } from "../../core/records/access.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { aboutPlan, alsoAsked } from "./question.ts";
import { inSystem } from "./read-question.ts";
import { simulateChange } from "./simulate-change.ts";
import { simulateGrant } from "./simulate-grant.ts";

type SimulatedVerb = Pick<
  AnyAction,
  "name" | "kind" | "params" | "system" | "asks" | "intent" | "alsoDecidedAs" | "access"
>;

export interface SimulationDeps {
  readonly verbs: ReadonlyMap<string, SimulatedVerb>;
  readonly access: Pick<AccessConfig, "roles" | "namespace">;
  readonly environmentOf: (cluster: string) => string;
}

/**
 * `asked` holds scopes and objects as people name them. This builds the question that the bot would ask for that verb,
 * be it a read, a grant, a change or a verb without a target.
 */
export function simulateQuestion(
  simulating: SimulationDeps,
  { typedWord, ...asked }: Omit<QuestionInput, "verbKind"> & { readonly typedWord?: string },
): Question {
  const { waiting, ...others } = asked;
  const action = simulating.verbs.get(asked.verb);
  if (action === undefined) throw new Error(`${asked.verb} is no verb`);
  if (asked.verb !== "breakglass") {
    const question = simulateVerb(simulating, action, { typed: asked.verb, ...others, verbKind: action.kind });
    const words = typedWordQuestions([asked.verb, typedWord], question, asked.args);
    return words.length === 0 ? question : { ...question, implied: [...(question.implied ?? []), ...words] };
  }
  // Break-glass has no place of its own. It is decided on the plan of the waiting request.
  if (waiting === undefined) return toQuestion({ ...others, verbKind: action.kind });
  const plan = simulateQuestion(simulating, { ...others, verb: waiting });
  return { ...plan, verb: asked.verb, verbKind: action.kind, waiting: plan.verb };
}

function simulateVerb(
  { access, environmentOf }: SimulationDeps,
  action: SimulatedVerb,
  asked: QuestionInput,
): Question {
  const { verb, places } = asked;
  if (verb === "grant" || verb === "extend") {
    const plan = simulateGrant(access, asked);
    const about = aboutPlan(plan, { environmentOf, clustersOf: () => [] });
    const args = { ...scopeArg(places), ...asked.args };
    return toQuestion({
      ...asked,
      verb: "grant",
      typed: "grant",
      args,
      places: about.places,
      risks: [...asked.risks, ...about.risks],
    });
  }
  if (verb === "reschedule")
    return toQuestion({ ...asked, ...placesFor(action, asked), verb: "schedule", typed: "schedule" });
  const about = { ...placesFor(action, asked), risks: asked.risks };
  const { implied: _, ...shared } = about;
  const also = alsoAsked({ action, invocation: asked }, { changes: [] }, shared);
  const steps = also.map((one) => ({ ...one, typed: verb, args: { ...windowArgs(asked), ...one.args } }));
  return toQuestion({ ...asked, ...about, ...(steps.length === 0 ? {} : { steps }) });
}

/** A window is a freeze of everything else. */
function windowArgs({ verb, args }: QuestionInput): Question["args"] {
  return verb === "window open" ? { scope: "everything" } : verb === "window close" ? args : {};
}

function placesFor(action: SimulatedVerb, asked: QuestionInput): Pick<Question, "places" | "implied"> {
  const { places } = asked;
  const system = action.system ?? systemNamed(action, asked);
  if (system !== undefined) {
    const about = places.length === 0 ? [{ cluster: "", environment: "" }] : places;
    return { places: about.map((place) => inSystem(system, place)) };
  }
  // An access review reads a cluster, but its start changes only the bot.
  if (!hasPlace(action) || action.name === "access review start") return { places: [] };
  return action.kind === "change" ? simulateChange(action, asked) : { places: places.map(looked) };
}

/** `--system jaeger` in no namespace is about all that the system has. */
function systemNamed({ asks = [] }: SimulatedVerb, { args, places }: QuestionInput): string | undefined {
  const isWide = args.namespace === undefined && places.every(({ namespace }) => namespace === null);
  return isWide ? asks.find((name) => name === args.system) : undefined;
}

/** Whether it has a target, or kubectl's --cluster and --namespace. A verb about the bot itself, such as `halt`, has neither. */
function hasPlace({ params }: Pick<SimulatedVerb, "params">): boolean {
  return Object.entries(params).some(([key, { place }]) => place === "target" || key === "cluster");
}

/** A read is decided before anything of the object is known. */
function looked({ operation: _, replicas: __, ...place }: Place): Place {
  return place.name === "" ? place : { ...place, labels: {}, labelsKnown: false };
}

/** Formats the scope as a command stores it: `on production:shop/`. */
function scopeArg([place]: readonly Place[]): Question["args"] {
  if (place === undefined || place.name !== "") return {};
  return { on: `${place.cluster}:${place.namespace === null ? "" : `${place.namespace}/`}` };
}
