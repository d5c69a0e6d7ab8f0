// Lists the candidates that cost more to find: from the defaults of downloaded charts, and in the files of a parent chart.
// They are tried only if the usual ones fail, so a request that waits is planned again with the edit that was approved.
import { isJsonObject, type Json, listAt } from "../../../core/json/json.ts";
import type { ChartDefaults } from "../../../core/ports/rendering.ts";
import type { YamlNode } from "../../../core/ports/yaml-outline.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { byNarrowness } from "../../../kubernetes/locate/choose.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import type { Candidate, Input } from "./candidate.ts";
import { findCandidates } from "./candidates.ts";
import { chartDataCandidates } from "./chart-data.ts";
import { parentValuesCandidates } from "./parent-values.ts";
import type { Renders } from "./renders.ts";
import type { Edits } from "./sources.ts";

interface FirstSearch {
  readonly inputs: readonly Input[];
  readonly candidates: readonly Candidate[];
  readonly edits: Edits;
}

/** The files that the app's chart or its parent's reads. */
export async function findDataCandidates(
  renders: Renders,
  goal: Goal,
  first: FirstSearch,
): Promise<readonly Candidate[] | Refusal> {
  const readers = [renders.search.app, renders.search.parent ?? []].flat();
  const found = await Promise.all(readers.map((reader) => chartDataCandidates(renders, reader, goal, first.edits)));
  return (
    found.find(isRefusal) ??
    onlyNew(
      found.flatMap((candidates) => (isRefusal(candidates) ? [] : candidates)),
      first,
    )
  );
}

/** The keys of the charts' defaults, and the app's entry in its parent's values. */
export async function findValuesCandidates(
  { search }: Renders,
  goal: Goal,
  first: FirstSearch,
): Promise<readonly Candidate[] | Refusal> {
  const { app, renderer, trees } = search;
  const charts = await renderer.chartDefaults({ app, trees, cluster: app.cluster });
  if (isRefusal(charts)) return charts;
  const defaults = charts.map(toInput);
  const inputs = [...first.inputs, ...defaults];
  const found = [
    ...(defaults.length === 0 ? [] : findCandidates(inputs, goal, search)),
    ...parentValuesCandidates(inputs, goal, search),
  ];
  return onlyNew(
    found.filter(({ input }) => !defaults.includes(input)),
    first,
  );
}

function onlyNew(found: readonly Candidate[], first: FirstSearch): readonly Candidate[] {
  const known = new Set(first.candidates.map(editKey));
  return found.filter((candidate) => !known.has(editKey(candidate))).toSorted(byNarrowness);
}

const editKey = ({ input, document, assignments }: Candidate): string =>
  JSON.stringify([input.path, document?.start, assignments]);

/** The lowest set of values. It names keys, and is never edited. */
const toInput = ({ values, valuesRead }: ChartDefaults): Input => ({
  path: "",
  text: "",
  documents: [toNode(values)],
  locked: null,
  role: "defaults",
  isParents: false,
  isBase: true,
  valuesRead,
});

function toNode(value: Json): YamlNode {
  const range = { start: 0, end: 0 };
  if (value === null || typeof value !== "object") return { ...range, kind: "scalar", style: "fixed", value };
  if (!isJsonObject(value)) return { ...range, kind: "list", isFlow: true, items: listAt(value).map(toNode) };
  const entries = Object.entries(value).map(([key, item]) => ({ key, keyStart: 0, value: toNode(item) }));
  return { ...range, kind: "map", isFlow: true, entries };
}
