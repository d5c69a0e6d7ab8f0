// Tells people which objects a plan affects: a few lines for the card, and notes on what these only count.

import { withoutGroup } from "../../approvals/policy/implied.ts";
import { objectPlace } from "../../changes/object-places.ts";
import { type AffectedPlace, describeAffected, placeKey } from "../../core/policy/affected.ts";
import { changedObjects, type Plan } from "../../core/records/plan.ts";
import { counted, plural } from "../../core/text/plural.ts";
import { visible } from "../../core/text/visible.ts";

/** How many namespaces, kinds in each, and names of each kind. The rest is counted. */
interface Limits {
  readonly places: number;
  readonly kinds: number;
  readonly names: number;
}

const onCard: Limits = { places: 3, kinds: 6, names: 3 };
const inNotes: Limits = { places: 20, kinds: 200, names: 20 };

/** Controllers keep these for a Service or a workload, and nobody misses them once that is gone. */
const records = /^(?:endpoints|endpointslices\..*|controllerrevisions\.apps)$/;

export function affectedLines(affected: readonly AffectedPlace[], { changes }: Pick<Plan, "changes">) {
  const written = new Set(changedObjects(changes).map((object) => placeKey(objectPlace(object))));
  // A risk names what happens to such an object, if anything does.
  const isSaid = ({ sharesRules, operation, name }: AffectedPlace): boolean =>
    sharesRules === true && operation === "update" && name !== "";
  const others = affected.filter((place) => !isSaid(place) && !(place.isRelated && records.test(place.resource)));
  const places = [...Map.groupBy(others, placeKey)].flatMap(([key, same]) =>
    written.has(key) ? [] : (same.find(({ operation }) => operation === "delete") ?? same.slice(0, 1)),
  );
  const highlights = formatAll(places, onCard);
  const longer = formatAll(places, inNotes).filter((line) => !highlights.includes(line));
  return { highlights, notes: longer.map((line) => line.replace(/^It (may )?(?:also )?/, "In detail, it $1")) };
}

const isCounted = (places: readonly AffectedPlace[]): boolean =>
  places.every(({ isTransient, operation }) => isTransient && operation === "delete");

const formatWhere = ({ cluster, namespace, isHidden }: AffectedPlace): string =>
  namespace === null || isHidden ? `on ${cluster}` : `in ${namespace} on ${cluster}`;

function formatAll(all: readonly AffectedPlace[], limits: Limits): readonly string[] {
  const lines = (["delete", "update"] as const).flatMap((operation) => {
    const places = all.filter((place) => place.operation === operation);
    const verb = operation === "delete" ? "delete" : "affect";
    const { named = [], hidden = [], unlisted = [], open = [] } = Object.groupBy(places, sortOf);
    const anywhere = [...new Set(open.map(describeAffected))];
    const hiddenKinds = formatKinds(hidden, limits);
    return [
      ...byPlace(named, limits, (where, some) => `It also ${verb}s, ${where}: ${formatNamed(some, limits)}.`),
      ...(hidden.length > 0 ? [`It also ${verb}s objects whose names are not shown: ${hiddenKinds}.`] : []),
      ...(open.length > 0 ? [`It may ${verb} ${joinSome(anywhere, limits.places)}.`] : []),
      ...byPlace(unlisted, limits, (where, some) => {
        return `It may also ${verb} what can't be listed ${where}: ${formatKinds(some, limits)}.`;
      }),
    ];
  });
  return lines.map(visible);
}

function sortOf({ kind, name, isHidden }: AffectedPlace): "open" | "hidden" | "unlisted" | "named" {
  if (kind === "") return "open";
  if (name === "") return "unlisted";
  return isHidden ? "hidden" : "named";
}

function byPlace(
  places: readonly AffectedPlace[],
  limits: Limits,
  format: (where: string, places: readonly AffectedPlace[]) => string,
): readonly string[] {
  const all = Map.groupBy(places, formatWhere);
  const lines = [...all].slice(0, limits.places).map(([where, some]) => format(where, some));
  const more = all.size - lines.length;
  return more === 0 ? lines : [...lines, `And further objects in ${counted(more, "more namespace")}.`];
}

const formatKinds = (places: readonly AffectedPlace[], limits: Limits): string =>
  joinSome([...new Set(places.map(({ resource }) => withoutGroup(resource)))], limits.kinds);

function formatNamed(places: readonly AffectedPlace[], limits: Limits): string {
  const kinds = [...Map.groupBy(places, ({ kind }) => kind)].map(([kind, some]) => {
    const word = plural(some.length, withoutGroup(kind), withoutGroup(some[0]?.resource ?? ""));
    const names = some.map(({ name }) => name);
    return isCounted(some) ? `${some.length} ${word}` : `${word} ${joinSome(names, limits.names)}`;
  });
  const more = kinds.length > limits.kinds ? [counted(kinds.length - limits.kinds, "more kind")] : [];
  return [...kinds.slice(0, limits.kinds), ...more].join("; ");
}

const joinSome = (words: readonly string[], max: number): string =>
  `${words.slice(0, max).join(", ")}${words.length > max ? ` and ${words.length - max} more` : ""}`;
