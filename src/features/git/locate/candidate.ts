// Defines a candidate, which is one edit that may give a field its wanted value, and the order in which they are tried.
import type { RenderInput } from "../../../core/ports/rendering.ts";
import type { YamlNode } from "../../../core/ports/yaml-outline.ts";
import type { Assignment } from "./edit.ts";
import type { Path } from "./leaves.ts";
import type { Source } from "./sources.ts";

/** A file that the app or its parent reads. */
export interface Input extends Source {
  readonly role: RenderInput["role"];
  readonly isParents: boolean;
  /** A base that other environments may use, also some that the bot does not know. */
  readonly isBase: boolean;
  /** Of a subchart's defaults: the key below which other values override them. */
  readonly subchart?: string;
}

export const isValues = ({ role }: Pick<Input, "role">): boolean => role === "values" || role === "defaults";

/**
 * - `written`: the value stands there.
 * - `alias`: an alias stands there, and a value would replace it.
 * - `override`: a key or an entry that the app's own file lacks or leaves empty.
 * - `guess`: the same, with a key that most charts have.
 * - `base`: the value stands in a base, in common values or in a chart's defaults. Only the configuration can choose it.
 */
const tiers = ["written", "alias", "override", "guess", "base"] as const;

export interface Candidate {
  readonly input: Input;
  readonly document: YamlNode | undefined;
  /** The main scalar. Candidates with the same one are attempts at the same place. */
  readonly path: Path;
  readonly assignments: readonly Assignment[];
  readonly tier: (typeof tiers)[number];
  readonly fit: number;
}

/** 0 for equally narrow places. */
export const byNarrowness = (a: Candidate, b: Candidate): number =>
  tiers.indexOf(a.tier) - tiers.indexOf(b.tier) || b.fit - a.fit;

export const below = (prefix: Path, all: readonly Assignment[]): readonly Assignment[] =>
  all.map(({ path, value }) => ({ path: [...prefix, ...path], value }));
