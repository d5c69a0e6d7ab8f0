// Collects the risk facts of planned changes, from the final objects after the dry run.
import { changeView } from "../../changes/view.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import type { PlannedAccess } from "../../core/records/access.ts";
import { committedObjects } from "../../core/records/git.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { objectChanges, type PlannedChange } from "../../core/records/plan.ts";
import { accessRisks } from "./access.ts";
import { annotationRisks } from "./annotations.ts";
import { availabilityRisks, outOfServiceRisks } from "./availability.ts";
import { cataloguedRisks } from "./catalogued.ts";
import { controlRisks } from "./control.ts";
import { customPodRisks } from "./custom-pods.ts";
import { findEmbedded } from "./embedded.ts";
import { exposureRisks } from "./exposure.ts";
import { nameOf } from "./fact.ts";
import { finalizerRisks } from "./finalizers.ts";
import { podRisks } from "./pods.ts";
import { rbacRisks } from "./rbac.ts";
import { secretRisks } from "./secrets.ts";
import { withSparkRisks } from "./spark-pods.ts";

const families = [
  podRisks,
  rbacRisks,
  controlRisks,
  availabilityRisks,
  finalizerRisks,
  outOfServiceRisks,
  exposureRisks,
  secretRisks,
];
const ranks = { high: 0, medium: 1, low: 2 } as const;

/** Above this many objects, people do not read each one. */
const manyObjects = 10;

/** Pure. Returns each fact once, sorted by level and then in the order of the changes. */
export function riskFactsOf(changes: readonly PlannedChange[], access?: PlannedAccess): readonly RiskFact[] {
  const facts = changes.flatMap(changeRisks);
  return distinctFacts([...facts, ...accessRisks(access), ...sizeRisks(changes)]).sort(
    (a, b) => ranks[a.level] - ranks[b.level],
  );
}

function changeRisks(change: PlannedChange): readonly RiskFact[] {
  if (change.kind === "release") return riskFactsOf([...change.objects, ...change.hooks]);
  if (change.kind === "commit") return riskFactsOf(committedObjects(change));
  return [...changeView(change).risks(), ...objectChanges([change]).flatMap(objectRisks)];
}

/** Leaves out a catalogue fact if the object itself already gave one of that kind. */
function objectRisks(change: PreviewedChange): readonly RiskFact[] {
  const facts = families.flatMap((family) => family(change));
  const catalogueFacts = cataloguedRisks(change).filter((fact) => !facts.some(({ kind }) => kind === fact.kind));
  const directRisks = withSparkRisks([...facts, ...catalogueFacts, ...customPodRisks(change)], change);
  // An own finalizer needs less than an embedded object's, so it can't stand for that one.
  const isCovered = ({ kind }: RiskFact) => directRisks.some((risk) => risk.kind === kind && !risk.isOwnFinalizer);
  // The risk of annotations enters no digest, so it must not stand for another of its kind.
  return [...directRisks, ...embeddedRisks(change).filter((fact) => !isCovered(fact)), ...annotationRisks(change)];
}

/** Risks of the objects embedded in a custom resource. They were not read, so any of them may be in deletion. */
function embeddedRisks(change: PreviewedChange): readonly RiskFact[] {
  return findEmbedded(change).flatMap((inner) =>
    [...families, cataloguedRisks, annotationRisks].flatMap((family) =>
      family(inner).map(({ isOwnFinalizer: _, ...fact }): RiskFact => {
        const message = `Within ${nameOf(change)}: ${fact.says}`;
        return { ...fact, says: message, object: fullName(change.object), catalogued: true };
      }),
    ),
  );
}

function sizeRisks(changes: readonly PlannedChange[]): readonly RiskFact[] {
  if (changes.length <= manyObjects) return [];
  return [{ kind: "large-change", level: "medium", says: `${changes.length} objects change at once.`, object: "" }];
}

function distinctFacts(facts: readonly RiskFact[]): RiskFact[] {
  const seen = new Set<string>();
  return facts.filter((fact) => {
    const key = `${fact.kind} ${fact.object} ${fact.says} ${fact.isKnown}`;
    return !seen.has(key) && seen.add(key) !== undefined;
  });
}
