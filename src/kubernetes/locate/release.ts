// Finds the values of a Helm release that give an object its wanted fields, and proves them by rendering.
import type { JsonObject } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { oneLine } from "../../core/text/one-line.ts";
import { formatValuePath } from "../helm-values.ts";
import { type Assignment, applyAssignments } from "./assignments.ts";
import { byNarrowness, describeRejected } from "./choose.ts";
import { chooseShared, countOldImages } from "./choose-shared.ts";
import { type Comparison, compare, describeMismatch, isNamed } from "./compare.ts";
import { formatDifference } from "./consequences.ts";
import { fieldsFor } from "./field-changes.ts";
import { hasValue, type Target, type WantedField } from "./fields.ts";
import { changesJobTemplate, withoutFollowers } from "./followers.ts";
import { fieldName, type Goal, toGoal, workloadName } from "./goal.ts";
import type { Layer, ValuesCandidate } from "./layers.ts";
import { renderedName } from "./pairs.ts";
import { valuesReadBy } from "./passed-through.ts";
import { checkRender, type Failed, failedEdit, inexactEdit } from "./prove.ts";
import { valuesCandidates } from "./values.ts";

interface ReleaseSearch extends Target {
  /** The chart's default values. */
  readonly defaults: JsonObject;
  /** The user's values. */
  readonly values: JsonObject;
  /** The texts of the chart's templates. */
  readonly templates: readonly string[];
  /** What the release has now. */
  readonly objects: readonly KubeObject[];
  /** Other fields and objects may follow the values. The caller must show and check them. */
  readonly mayChangeMore?: boolean;
  /** Renders the release with these changes to the user's values, applied in order. */
  render(changes: readonly Assignment[]): Promise<readonly KubeObject[] | Refusal>;
}

interface LocatedValues extends Pick<Comparison, "changed"> {
  readonly changes: readonly Assignment[];
}

interface Proved extends LocatedValues {
  readonly kind: "proved";
  readonly workload: KubeObject;
  readonly objects: readonly KubeObject[];
}

const hint = "Name the values yourself: `/ops helm upgrade RELEASE --set KEY=VALUE -n NAMESPACE`";

export async function locateValues(request: ReleaseSearch): Promise<LocatedValues | Refusal> {
  const [original, twin] = request.objects.filter((object) => isNamed(object, request.workload));
  if (original === undefined || twin !== undefined)
    return refuse("unsupported-strategy", `The release does not render exactly one ${workloadName(request)}.`, hint);
  const search = { ...request, fields: fieldsFor(original, request.fields) };
  let last: Proved | null = null;
  for (const [index, field] of search.fields.entries()) {
    const workload: KubeObject = last?.workload ?? original;
    if (hasValue(workload, field)) continue;
    const due = search.fields.filter((other, i) => i <= index || hasValue(workload, other));
    const proof: Proved | Refusal = await changeField(search, toGoal(field, workload), due, last?.changes ?? []);
    if (isRefusal(proof)) return proof;
    last = proof;
  }
  if (last !== null) return { changes: last.changes, changed: last.changed };
  const message = `The release already has this for ${workloadName(search)}.`;
  return refuse("already-so", message, "If the cluster differs, somebody has changed it without Helm.");
}

async function changeField(
  search: ReleaseSearch,
  goal: Goal,
  due: readonly WantedField[],
  earlier: readonly Assignment[],
): Promise<Proved | Refusal> {
  const layers: readonly Layer[] = [
    { values: applyAssignments(search.values, earlier), isOwn: true, isParents: false, isLocked: false },
    { values: search.defaults, isOwn: false, isParents: false, isLocked: false },
  ];
  const candidates = valuesCandidates(layers, valuesReadBy(search.templates), goal)
    .filter(({ layer, assignments }) => layer.isOwn && assignments.length > 0)
    .toSorted(byNarrowness);
  const renders: (readonly KubeObject[] | Refusal)[] = [];
  const prove = async (changes: readonly Assignment[]): Promise<Proved | Failed> => {
    const after = await search.render(changes);
    renders.push(after);
    if (isRefusal(after)) return failedEdit(`fails with “${oneLine(after.message, 160)}”`);
    const compared = (objects: readonly KubeObject[]) =>
      objects.filter((object) => !search.mayChangeMore || isNamed(object, search.workload));
    const before = compared(search.objects);
    const sides = [before, before, compared(after)] as const;
    const checked = await checkRender(after, async () => compare(...sides) ?? describeMismatch(...sides), search, due);
    if (checked.kind === "failed") return checked;
    const { changed } = checked.comparison;
    // A plan through Helm refuses an image that nobody asked for, as it may replace a hot fix.
    const [extra] = withoutFollowers(checked.extras, changed, { ...search, isSameImageOnly: true });
    if (extra !== undefined && !search.mayChangeMore) return inexactEdit(`also changes ${formatDifference(extra)}`);
    const job = changed.find(changesJobTemplate);
    if (job !== undefined) return inexactEdit(`changes the pods of Job ${renderedName(job.after)}, which is immutable`);
    return { kind: "proved", changes, changed, workload: checked.workload, objects: after };
  };
  const choice = await chooseShared<ValuesCandidate<Layer>, Proved>(
    candidates,
    ({ assignments }) => ({
      key: JSON.stringify(assignments),
      obstacle: null,
      prove: () => prove([...earlier, ...assignments]),
    }),
    { isRival: (a, b) => placeName(a) !== placeName(b), countLeft: ({ objects }) => countOldImages(objects, goal) },
  );
  if (isRefusal(choice)) return choice;
  if (choice.kind === "chosen") return choice.proof;
  const field = fieldName(goal, search);
  if (choice.kind === "several")
    return refuse("unsupported-strategy", `Both ${choice.both.map(placeName).join(" and ")} can set ${field}.`, hint);
  const lines = [`No value of the release changes only ${field}.`, ...describeRejected(choice.rejected, placeName)];
  const failure = renders.every(isRefusal) ? renders[0] : undefined;
  return failure ?? refuse("unsupported-strategy", lines.join(" "), hint);
}

const placeName = ({ path }: ValuesCandidate<Layer>): string => oneLine(formatValuePath(path), 200);
