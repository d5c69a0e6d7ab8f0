// Guesses which values of a Helm release hold an image. Only a render proves a guess.

import { isJsonObject, type Json, type JsonObject, textAt } from "../../core/json/json.ts";
import type { ValuePath } from "../../core/records/helm.ts";
import { formatValuePath } from "../../kubernetes/helm-values.ts";
import { type ImageName, parseImage } from "../../kubernetes/images.ts";

export interface ImageMove {
  readonly from: string;
  readonly to: string;
}

/** Each costs several runs of Helm. */
const maxGuesses = 6;

/** Arguments for `--set-string` that may make all the moves, the likeliest first. */
export function guessSettings(values: JsonObject, moves: readonly ImageMove[]): readonly string[] {
  return moves
    .reduce<readonly (readonly string[])[]>(
      (sofar, move) =>
        sofar
          .flatMap((others) => guessesBelow(values, [], move).map((own) => [...others, ...own]))
          .slice(0, maxGuesses),
      [[]],
    )
    .map((settings) => [...new Set(settings)].join(","));
}

type Guess = readonly string[];

const setting = (path: ValuePath, value: string): string => `${formatValuePath(path)}=${value}`;

/** Most charts write REPOSITORY:TAG, so the digest can follow the tag. */
const versionOf = ({ tag, digest }: ImageName): string => `${tag || "latest"}${digest && `@${digest}`}`;

function guessesBelow(value: Json, path: ValuePath, move: ImageMove): readonly Guess[] {
  if (value === move.from) return [[setting(path, move.to)]];
  // An item of a list among the chart's defaults can't be set alone: the list would lose its other fields.
  if (!isJsonObject(value)) return [];
  const own = guessesOfImageMap(value, path, move);
  if (own.length > 0) return own;
  const isTag = (key: string, one: Json): boolean =>
    /(?:tag|version)$/i.test(key) && typeof one !== "object" && String(one) === versionOf(parseImage(move.from));
  return Object.entries(value).flatMap(([key, one]) =>
    isTag(key, one)
      ? [[setting([...path, key], versionOf(parseImage(move.to)))]]
      : guessesBelow(one, [...path, key], move),
  );
}

/** A map such as `{ registry, repository, tag, digest }`. Its tag may be empty, for the chart's appVersion. */
function guessesOfImageMap(map: JsonObject, path: ValuePath, move: ImageMove): readonly Guess[] {
  const [from, to] = [parseImage(move.from), parseImage(move.to)];
  const key = ["repository", "repo", "name", "image"].find(
    (one) => textAt(map, one) !== "" && `/${from.repository}`.endsWith(`/${textAt(map, one)}`),
  );
  if (key === undefined || (key !== "repository" && !("tag" in map))) return [];
  const set = (name: string, value: string): string => setting([...path, name], value);
  const registry = from.repository.slice(0, -textAt(map, key).length);
  const moved = to.repository === from.repository ? [] : [set(key, to.repository.slice(registry.length))];
  if (!to.repository.startsWith(registry)) return [];
  const inTag = [...moved, set("tag", versionOf(to))];
  return "digest" in map ? [[...moved, set("tag", to.tag || "latest"), set("digest", to.digest)], inTag] : [inTag];
}
