// Builds the policy questions about what a plan changes besides what was asked for. Each is asked as if it had been typed.
// They are derived from the stored plan, so they also hold at execution, at the merge, and for requests of older versions.

import { effectQuestion, equivalentCommands, isCoveredByCommand } from "../../changes/implied-verbs.ts";
import { objectPlace, placesOfChange } from "../../changes/object-places.ts";
import { isReleaseField } from "../../changes/release-fields.ts";
import { sameEffects } from "../../changes/same-effects.ts";
import { exactName, fullName } from "../../core/kube/kube.ts";
import type { SameEffect } from "../../core/policy/edited.ts";
import type { StepQuestion } from "../../core/policy/policy.ts";
import type { RiskFact, RiskKind } from "../../core/policy/risk.ts";
import { type CommitChange, findCommit } from "../../core/records/git.ts";
import { helmUpgradeVerb, isEditViaHelm, releaseIn, type SameAs } from "../../core/records/helm.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { type Invocation, objectChanges, type Plan } from "../../core/records/plan.ts";
import { promotionVerb } from "../../core/verbs/verb-names.ts";
import { fieldDifferences } from "../../kubernetes/diff.ts";
import { changedImages } from "../../kubernetes/find-images.ts";
import { riskFields } from "./risk-kinds.ts";

interface Context {
  readonly plan: Pick<Plan, "changes" | "risks" | "typedAs" | "applied">;
  readonly asked: Invocation;
  readonly environmentOf: (cluster: string) => string;
}

type CausedCommand = Invocation & { readonly cause: string };

export function sideEffectQuestions(context: Context): readonly StepQuestion[] {
  if (context.plan.applied !== undefined) return [...deletionQuestions(context), ...releaseQuestions(context)];
  const commit = findCommit(context.plan.changes);
  if (commit === undefined) return upgradeQuestions(context);
  const waiting = commit.waiting.objects.flatMap((change) => waitingQuestions(context, commit, change));
  const syncs = waiting.length === 0 ? [] : commit.sameAs.filter(({ verb }) => verb === "sync");
  return [
    ...commit.objects.flatMap((change) => committedObjectQuestions(context, change)),
    ...syncs.flatMap((sync) => syncQuestions(context, commit, sync)),
    ...waiting,
  ];
}

/** A release deletes with --prune, in an undo, and to replace a Job. Each deletion needs what a typed one would. */
function deletionQuestions(context: Context): readonly StepQuestion[] {
  const deletions = objectChanges(context.plan.changes).filter(({ operation }) => operation === "delete");
  return deletions.map((change) => {
    const cause = `It also deletes ${change.object.kind.kind} ${change.object.name}`;
    return typedStep(context, change, { verb: "delete", args: { target: exactName(change.object) }, cause });
  });
}

/** Joining a release, or taking from it, needs what an apply of one of its objects would. */
function releaseQuestions({ plan, asked, environmentOf }: Context): readonly StepQuestion[] {
  return (plan.applied?.concerned ?? []).map(({ release, object, labels }) => ({
    ...asked,
    step: asked.verb,
    typed: asked.verb,
    verbKind: "change",
    places: [{ ...objectPlace(object), environment: environmentOf(object.cluster), labels }],
    ...riskFields([]),
    sideEffect: `It also changes release ${release}`,
  }));
}

const waitingCause = "The sync would also deploy commits that wait in the branch";

/** A value in Git may reach several objects, or several containers of one. */
function committedObjectQuestions(context: Context, change: PreviewedChange): readonly StepQuestion[] {
  const { asked } = context;
  const typed = { ...asked, cause: `The commit also changes ${change.object.name}` };
  const direct = releaseCommands(change);
  const isOther = exactName(change.object) !== asked.args.target;
  const changesPods = fieldDifferences(change.before, change.after).some(({ path }) => /\btemplate\./.test(path));
  // The revision is the typed workload's, so the other one may get an image that it never ran.
  if (asked.verb === "rollback")
    return isOther && (changesPods || direct.length > 0) ? [targetStep(context, change, typed)] : [];
  // A promotion names no images: all that the typed workload gets are the promoted ones.
  if (asked.verb === promotionVerb && !isOther) return [];
  const promoted = asked.verb === promotionVerb && direct.length > 0 ? [targetStep(context, change, typed)] : [];
  const others = direct.filter((call) => !isCoveredByCommand(call, asked));
  return [...promoted, ...others.map((call) => typedStep(context, change, { ...typed, ...call }))];
}

/** Asks about the typed command with another object as its target. The implied commands add the health of its images. */
function targetStep(context: Context, change: PreviewedChange, typed: CausedCommand): StepQuestion {
  const step = typedStep(context, change, { ...typed, args: { ...typed.args, target: exactName(change.object) } });
  return { ...step, implied: releaseCommands(change).map((call) => ({ ...call, places: step.places })) };
}

const releaseCommands = (change: PreviewedChange): readonly Invocation[] =>
  equivalentCommands(change, "scale", []).filter(({ verb }) => verb === "scale" || verb === "set image");

/** Leaves out the fields that the bot's own commit overwrites: they never reach the cluster. */
function waitingQuestions(context: Context, commit: CommitChange, change: PreviewedChange): readonly StepQuestion[] {
  const own = commit.objects.find(({ object }) => fullName(object) === fullName(change.object));
  const overwritten =
    own?.operation === "update" ? fieldDifferences(own.before, own.after).map(({ path }) => path) : [];
  const differences = fieldDifferences(change.before, change.after);
  const fields = differences.filter(({ path }) => !overwritten.includes(path));
  if (fields.length === 0 && differences.length > 0) return [];
  const containers = own === undefined ? new Map<string, string>() : changedImages(own);
  return equivalentCommands(change, "apply", []).flatMap(({ verb, args }): readonly StepQuestion[] => {
    const images = args.images?.split(" ").filter((pair) => !containers.has(pair.split("=")[0] ?? ""));
    if (images?.length === 0 || (verb === "scale" && overwritten.includes("spec.replicas"))) return [];
    const left = images === undefined ? args : { ...args, images: images.join(" ") };
    const step = typedStep(context, change, { verb, args: left, cause: waitingCause });
    if (verb !== "apply") return [step];

    const implied = waitingEffects(change, own).map((effect) => effectQuestion(change, effect, step.places));
    const isBySync = fields.length > 0 && fields.every(isReleaseField);
    return [{ ...step, implied, typed: isBySync ? "sync" : verb }];
  });
}

/** What the same `apply` would count as. No exception of the typed verb reaches somebody else's commit. */
function waitingEffects(change: PreviewedChange, own: PreviewedChange | undefined): readonly SameEffect[] {
  const overwriting = own === undefined ? [] : sameEffects(own, "").flat();

  const isOverwritten = ({ verb, args, sets = [] }: SameEffect): boolean => {
    const alike = overwriting.filter((other) => other.verb === verb && other.args?.container === args?.container);
    const keys = alike.flatMap((other) => other.sets ?? []).map(({ key }) => key);
    return sets.length > 0 && sets.every(({ key }) => keys.includes(key));
  };
  return sameEffects(change, "")
    .flat()
    .filter((effect) => !isOverwritten(effect));
}

/** The questions that a typed `sync` of the app raises. */
function syncQuestions({ plan }: Context, { apps }: CommitChange, { args, places }: SameAs): readonly StepQuestion[] {
  const app = apps.find((call) => exactName(call.app) === args.target)?.app;
  const risks = plan.risks.filter(({ object }) => app === undefined || object === fullName(app));
  const shared = { verbKind: "change", typed: "sync", places, ...riskFields(risks), sideEffect: waitingCause } as const;
  const cluster = places[0]?.cluster ?? "";
  const implied = [{ verb: "apply", args: { cluster, namespace: app?.namespace ?? "" }, places }];
  return [
    { ...shared, step: "sync", verb: "sync", args, implied },
    { ...shared, step: "apply", verb: "apply", args: { cluster } },
  ];
}

/** The upgrade that makes a verb's edits may also take back a manual `scale`, or delete an object. */
function upgradeQuestions(context: Context): readonly StepQuestion[] {
  const { changes, typedAs } = context.plan;
  const release = releaseIn(changes);
  if (typedAs === undefined || release?.action !== "upgrade") return [];
  // A promotion names no images: all that the typed workload gets are the promoted ones.
  const asked =
    typedAs.verb === promotionVerb ? { verb: "set image", args: { target: typedAs.args.target ?? "" } } : typedAs;
  return release.objects.flatMap((change) => {
    const cause = `The upgrade also changes ${change.object.name}`;
    const others = equivalentCommands(change, "scale", []).filter(
      (call) => call.verb !== "apply" && !isCoveredByCommand(call, asked),
    );
    const isPromoted = typedAs.verb === promotionVerb && others.some(({ verb }) => verb === "set image");
    const steps = others.map((call) => typedStep(context, change, { ...call, cause }));
    return isPromoted ? [targetStep(context, change, { ...typedAs, cause }), ...steps] : steps;
  });
}

/** Repeats the questions as a typed upgrade, so that a rule relaxed for `typed == "scale"` can't let a chart's hooks run. */
export function asTypedUpgrade(plan: Pick<Plan, "typedAs">, asked: readonly StepQuestion[]): readonly StepQuestion[] {
  return isEditViaHelm(plan) ? asked.map((step) => ({ ...step, typed: helmUpgradeVerb })) : [];
}

const scalingRisks: readonly RiskKind[] = ["scale-to-zero", "scale-down", "data-loss"];

/** Builds a step with its own places and risks, so that nothing else in the plan can relax it. */
function typedStep({ plan, environmentOf }: Context, change: PreviewedChange, typed: CausedCommand): StepQuestion {
  const { verb, args, cause } = typed;
  const concernsVerb = ({ kind }: RiskFact): boolean =>
    verb === "scale" ? scalingRisks.includes(kind) : verb !== "set image" || !scalingRisks.includes(kind);
  return {
    step: verb,
    verb,
    typed: verb,
    verbKind: "change",
    args,
    places: placesOfChange(change, environmentOf(change.object.cluster)),
    ...riskFields(plan.risks.filter((risk) => risk.object === fullName(change.object) && concernsVerb(risk))),
    sideEffect: cause,
  };
}
