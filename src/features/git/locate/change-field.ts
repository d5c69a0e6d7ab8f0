// Finds the edit for one field: at the workload's own place, else at the first pattern that sets it, else anywhere.
import { textAt } from "../../../core/json/json.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { findAppAutomation, findAutomation } from "./automation.ts";
import type { ChosenEdit } from "./choose.ts";
import { isReadByApps } from "./inputs.ts";
import { findExactPlaces, findPatternPlaces } from "./places.ts";
import { refuseAutomated, refuseAutoscaled } from "./refusals.ts";
import type { Renders } from "./renders.ts";
import { type FieldSearch, type Place, tryPlaces, type Unsuccessful } from "./try-places.ts";
import { refuseUncertain } from "./uncertain.ts";

export interface ChangedField extends ChosenEdit {
  /** The configuration names the place, so the edit may change more. */
  readonly isAtPlace: boolean;
}

export async function changeField(field: FieldSearch): Promise<ChangedField | Refusal> {
  const { renders, goal } = field;
  const { search } = renders;
  const automation = findAppAutomation(search.app, goal);
  if (automation !== null) return refuseAutomated(search, goal, automation, null);
  if (goal.kind === "replicas" && goal.current === undefined && (await hasAutoscaler(renders)))
    return refuseAutoscaled(search);
  const settle = (result: Awaited<ReturnType<typeof tryPlaces>>, places: readonly Place[]) => {
    if (isRefusal(result)) return result;
    if (result.kind === "proved") return { ...result, isAtPlace: places.length > 0 };
    return checkMarkedBase(field, result) ?? refuseUncertain(field, result);
  };
  const exact = findExactPlaces(search, goal);
  for (const place of exact.length > 0 ? [] : findPatternPlaces(search, goal)) {
    const result = (await isReadByApps(renders, place.file)) ? await tryPlaces(field, [place]) : null;
    // A pattern also matches apps that are laid out otherwise, and sidecars. It holds only where it sets the field.
    const isElsewhere =
      result === null || (result.kind === "none" && !result.rejected.some(({ setsField }) => setsField));
    if (!isElsewhere) return settle(result, [place]);
  }
  return settle(await tryPlaces(field, exact), exact);
}

/** The usual advice is to commit by hand, which the automation would undo. */
function checkMarkedBase({ renders, goal }: FieldSearch, failed: Unsuccessful): Refusal | null {
  const likely = failed.kind === "none" && goal.kind === "image" ? failed.rejected : [];
  const base = likely.find(({ setsField }) => setsField)?.candidate;
  const automation = base?.tier === "base" ? findAutomation(base, goal) : null;
  return base === undefined || automation === null ? null : refuseAutomated(renders.search, goal, automation, base);
}

async function hasAutoscaler({ search, before }: Renders): Promise<boolean> {
  const objects = await before(search.app);
  return (
    !isRefusal(objects) &&
    objects.some((object) => textAt(object, "spec", "scaleTargetRef", "name") === search.workload.name)
  );
}
