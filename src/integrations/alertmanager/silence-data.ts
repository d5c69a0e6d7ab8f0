// Converts silences from and to Alertmanager's JSON. A silence's comment holds the request that created it.

import { at, type Json, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import type { EffectKey } from "../../core/ports/effects.ts";
import type { ExpiringItem } from "../../core/records/access.ts";
import { type Matcher, matcherText } from "./matchers.ts";

export interface Silence {
  readonly id: string;
  readonly state: "active" | "pending" | "expired";
  readonly matchers: readonly Matcher[];
  readonly startsAt: number;
  readonly endsAt: number;
  readonly createdBy: string;
  /** The comment, without the request key. */
  readonly why: string;
  /** The key of the request that created it; null if it was created in another way. */
  readonly key: EffectKey | null;
}

const keySuffix = / ?\(Countersign (r-[0-9a-z]{7}-\d+)\)$/;

export const formatComment = (why: string, key: EffectKey): string => `${why} (Countersign ${key})`.trim();

export function parseSilence(value: Json): Silence {
  const comment = textAt(value, "comment");
  const state = textAt(value, "status", "state");
  return {
    id: textAt(value, "id"),
    state: state === "active" || state === "pending" ? state : "expired",
    matchers: listAt(value, "matchers").map(parseMatcher),
    startsAt: Date.parse(textAt(value, "startsAt")),
    endsAt: Date.parse(textAt(value, "endsAt")),
    createdBy: textAt(value, "createdBy"),
    why: comment.replace(keySuffix, ""),
    key: keySuffix.exec(comment)?.[1] ?? null,
  };
}

function parseMatcher(value: Json): Matcher {
  const isPattern = at(value, "isRegex") === true;
  // Older versions of Alertmanager leave out `isEqual`.
  const isEqual = at(value, "isEqual") !== false;
  const how = isEqual ? (isPattern ? "=~" : "=") : isPattern ? "!~" : "!=";
  return { name: textAt(value, "name"), how, value: textAt(value, "value") };
}

export function matcherJson({ name, how, value }: Matcher): JsonObject {
  return { name, value, isRegex: how.endsWith("~"), isEqual: how.startsWith("=") };
}

/** Formats matchers in sorted order, so that equal sets give equal text. */
export const matchersText = (matchers: readonly Matcher[]): string =>
  [...new Set(matchers.map(matcherText))].sort().join(", ");

/** Returns the id that people type: the request id, which they know, or else the start of the silence's id. */
export const shortId = ({ id, key }: Silence): string => key?.slice(0, key.lastIndexOf("-")) ?? id.slice(0, 8);

export function toTemporaryThing(silence: Silence): ExpiringItem {
  const { matchers, createdBy, state, startsAt, endsAt } = silence;
  const what = `Silence of ${matchersText(matchers)} by ${createdBy}`;
  return { id: shortId(silence), what, userId: null, from: state === "pending" ? startsAt : null, until: endsAt };
}
