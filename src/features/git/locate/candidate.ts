// Defines a candidate, which is one edit that may give a field its wanted value, and the files that it can be made in.
import type { RenderInput } from "../../../core/ports/rendering.ts";
import type { YamlNode } from "../../../core/ports/yaml-outline.ts";
import type { Splice } from "../../../core/records/git.ts";
import { isScalar } from "../../../kubernetes/edits.ts";
import type { Assignment, Path } from "../../../kubernetes/locate/assignments.ts";
import type { Rank } from "../../../kubernetes/locate/choose.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import { parseImage } from "../../../kubernetes/locate/image.ts";
import type { Source } from "./sources.ts";

/** A file that the app or its parent reads. */
export interface Input extends Source, Pick<RenderInput, "namedBy"> {
  readonly role: RenderInput["role"];
  readonly isParents: boolean;
  /** Whether it is a base that other environments may use, including ones that the bot does not know. */
  readonly isBase: boolean;
  /** For a subchart's defaults: the key below which other values override them. */
  readonly subchart?: string;
  /** For a chart's defaults: the paths of the values that its templates read. */
  readonly valuesRead?: readonly (readonly string[])[];
  /** For a generator's file with a HelmRelease's values: its position in `valuesFrom`, and whether others use it too. */
  readonly valuesFrom?: { readonly index: number; readonly isShared: boolean };
}

export const isValues = ({ role }: Pick<Input, "role">): boolean => role === "values" || role === "defaults";

export interface Candidate extends Rank {
  readonly input: Input;
  readonly document: YamlNode | undefined;
  /** The main scalar. Candidates with the same one are attempts at the same place. */
  readonly path: Path;
  readonly assignments: readonly Assignment[];
  /** The edit of a file that is not read as YAML. */
  readonly splices?: readonly Splice[];
}

/** Returns the text that a file contains if it sets the field. */
export function soughtText({ kind, current, item, path }: Goal): string {
  if (kind === "other") return isScalar(current) ? String(current) : (item ?? String(path.at(-1)));
  const text = String(current ?? "");
  const { tag, digest } = parseImage(text);
  return kind === "replicas" ? "replica" : tag.replace(/^v/, "") || digest || text;
}
