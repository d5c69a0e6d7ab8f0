// Says in which set of Helm values a key or an item is added or removed. Helm merges maps, and replaces a list as a whole.
import { isDeepStrictEqual } from "node:util";
import { at, type Json, listAt, mapAt } from "../../core/json/json.ts";
import { maskFields } from "../../core/secrets/secret-fields.ts";
import { redactedMask } from "../../core/secrets/secrets.ts";
import { mergedValues } from "../merge-patch.ts";
import { type Assignment, type Path, withValue } from "./assignments.ts";
import type { Rank } from "./choose.ts";
import { changesScalar, type Goal } from "./goal.ts";
import { placesAmongValues, type ValuePlace } from "./passed-through.ts";

/** One set of values. In a list of them, the one that wins comes first. */
export interface Layer {
  readonly values: Json | undefined;
  /** Only this app or release uses it. */
  readonly isOwn: boolean;
  /** It is written in the app's definition, in the files of its parent. */
  readonly isParents: boolean;
  /** Nothing is copied out of it. */
  readonly isLocked: boolean;
}

export interface ValuesCandidate<L> extends Rank {
  readonly layer: L;
  /** The path within the values. Candidates with the same path are attempts at the same place. */
  readonly path: Path;
  readonly assignments: readonly Assignment[];
}

/** Any place that is proved will do for a new item, so no two of these are equally narrow. */
export function passedThroughCandidates<L extends Layer>(
  layers: readonly L[],
  read: readonly (readonly string[])[],
  goal: Goal,
): readonly ValuesCandidate<L>[] {
  if (goal.kind !== "other" || !goal.isReachable || layers.length === 0) return [];
  const merged = layers.reduceRight((all, { values }) => mergedValues(all, mapAt(values)), {});
  return placesAmongValues(merged, read, goal)
    .flatMap((place) =>
      attemptsAt(layers, place).map(({ layer, assignment }) => {
        // A scalar that is there is better changed where it is written.
        const ownTier: Rank["tier"] = place.isGuess || changesScalar(goal) ? "guess" : "override";
        return {
          layer,
          path: place.holder,
          assignments: [assignment],
          tier: layer.isOwn ? ownTier : ("base" as const),
        };
      }),
    )
    .map((item, index) => ({ ...item, fit: -index }));
}

function attemptsAt<L extends Layer>(
  layers: readonly L[],
  { holder, path, value }: ValuePlace,
): readonly { readonly layer: L; readonly assignment: Assignment }[] {
  const depth = path.findIndex((step) => typeof step === "number");
  const whole = depth === -1 ? path : path.slice(0, depth);
  const source = layers.find(({ values }) => at(values, ...whole) !== undefined);
  const rank = ({ values, isParents }: L) => (at(values, ...holder) === undefined ? 2 : 0) + (isParents ? 1 : 0);
  const overriding = layers
    .slice(0, source === undefined ? undefined : layers.indexOf(source))
    .filter(({ isOwn }) => isOwn)
    .toSorted((a, b) => rank(a) - rank(b));
  const list = listAt(source?.values, ...whole);
  const override = depth === -1 ? (value ?? null) : (withValue(list, { path: path.slice(depth), value }) ?? []);
  // Once the app's own value is gone, that of a wider layer would show.
  const masksWider = value === undefined && (depth === -1 || listAt(override).length === 0);
  // Without its null, a key has the value of a wider layer again.
  const unmasks = value !== undefined && source?.isOwn === true && at(source.values, ...path) === null;
  const wider = layers.slice(source === undefined ? 0 : layers.indexOf(source) + 1);
  const restores = unmasks && wider.some(({ values }) => isDeepStrictEqual(at(values, ...path), value));
  const inSource = [
    ...(restores ? [{ path, value: undefined }] : []),
    { path, value },
    ...(masksWider ? [{ path: whole, value: override }] : []),
  ];
  const isCopyable = depth === -1 || !(source?.isLocked || hasSecret(list));
  return [
    ...(source === undefined ? [] : inSource.map((assignment) => ({ layer: source, assignment }))),
    ...(isCopyable ? overriding.map((layer) => ({ layer, assignment: { path: whole, value: override } })) : []),
  ];
}

const hasSecret = (value: Json): boolean => !isDeepStrictEqual(maskFields(value, redactedMask), value);
