// Finds candidates in the values that a parent chart hands on to one of its apps, such as `apps.web.helmValues`.
import { memoizeWeak } from "../../../core/async/memoize.ts";
import { at, isJsonObject, type Json, mapAt, textAt } from "../../../core/json/json.ts";
import type { YamlNode } from "../../../core/ports/yaml-outline.ts";
import { applyAssignments, type Path, withPrefix } from "../../../kubernetes/locate/assignments.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import type { Layer } from "../../../kubernetes/locate/layers.ts";
import { valuesCandidates } from "../../../kubernetes/locate/values.ts";
import { type Candidate, type Input, isValues } from "./candidate.ts";
import { markParentBases } from "./helm-layers.ts";
import { toJson } from "./nodes.ts";
import type { Search } from "./wanted.ts";

export function parentValuesCandidates(inputs: readonly Input[], goal: Goal, { app }: Search): readonly Candidate[] {
  const below = inputs.filter((input) => !input.isParents && isValues(input)).map(toLayer);
  const read = inputs.flatMap(({ valuesRead = [] }) => valuesRead);
  const files = markParentBases(inputs).filter((input) => input.isParents && isValues(input) && !input.isBase);
  return (below.length === 0 ? [] : files).flatMap((input) => {
    const [document] = input.documents;
    const values = document === undefined ? null : toJson(document);
    return findAppValues(values, textAt(app.object, "metadata", "name")).flatMap((prefix) => {
      const own: Layer = {
        values: at(values, ...prefix),
        isOwn: true,
        isParents: true,
        isLocked: input.locked !== null,
      };
      return valuesCandidates([own, ...below], read, goal)
        .filter(({ layer }) => layer === own)
        .map(({ path, assignments, tier, fit }) => ({
          input,
          document,
          path: [...prefix, ...path],
          assignments: withPrefix(prefix, assignments),
          tier,
          fit,
        }));
    });
  });
}

/** Leaves out the values that a parent hands on to its other apps. Dozens may hold the same count, and each costs two renders. */
export function withoutOtherApps(candidates: readonly Candidate[], { app }: Search): readonly Candidate[] {
  const appName = textAt(app.object, "metadata", "name");
  const findOthers = memoizeWeak((document: YamlNode): readonly Path[] => {
    const values = toJson(document);
    const entries = listEntries(values).filter(({ path }) => valuesKeys(mapAt(values, ...path)).length > 0);
    const own = entries.find(({ name }) => name === appName);
    return entries
      .filter(({ name, siblings }) => siblings === own?.siblings && name !== appName)
      .map(({ path }) => path);
  });
  return candidates.filter(({ input, document, path }) => {
    const others = input.isParents && isValues(input) && document !== undefined ? findOthers(document) : [];
    return !others.some((prefix) => prefix.every((step, index) => path[index] === step));
  });
}

function toLayer({ documents: [document], subchart, locked }: Input): Layer {
  const path = subchart === undefined ? [] : [subchart];
  const values = document && applyAssignments({}, [{ path, value: toJson(document) }]);
  return { values, isOwn: false, isParents: false, isLocked: locked !== null };
}

interface Entry {
  readonly name: string;
  readonly path: Path;
  readonly siblings: readonly Json[];
}

const maxDepth = 4;

function listEntries(value: Json | undefined, path: Path = []): readonly Entry[] {
  if (path.length >= maxDepth) return [];
  const members = Array.isArray(value) ? [...value.entries()] : Object.entries(mapAt(value));
  const siblings = members.map(([, member]) => member);
  return members.flatMap(([step, member]) => {
    const name = typeof step === "string" ? step : textAt(member, "name");
    const own = isJsonObject(member) && name !== "" ? [{ name, path: [...path, step], siblings }] : [];
    return [...own, ...listEntries(member, [...path, step])];
  });
}

/** The app's entry has its name, perhaps without the environment. Other apps' entries show a key that it lacks. */
function findAppValues(values: Json, appName: string): readonly Path[] {
  const entries = listEntries(values);
  const exact = entries.filter(({ name }) => name === appName);
  const similar = entries.filter(({ name }) => appName.startsWith(`${name}-`) || appName.endsWith(`-${name}`));
  return (exact.length > 0 ? exact : similar).flatMap(({ path, siblings }) => {
    const keys = new Map(siblings.flatMap(valuesKeys).map((found) => [found.join("\n"), found]));
    return keys.size === 0 ? [path] : [...keys.values()].map((found) => [...path, ...found]);
  });
}

const valuesKeys = (entry: Json): readonly Path[] =>
  [[], ["helm"]].flatMap((prefix) =>
    Object.entries(mapAt(entry, ...prefix))
      .filter(([key, value]) => /values/i.test(key) && isJsonObject(value))
      .map(([key]) => [...prefix, key]),
  );
