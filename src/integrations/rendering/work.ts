// The context of one renderer call. `inputs` and `render` run the same code, so they agree on the files.
import { type Json, listAt } from "../../core/json/json.ts";
import type { RenderJob } from "../../core/ports/rendering.ts";
import type { Downloads } from "./downloads.ts";
import type { Files } from "./files.ts";
import type { RunProgram } from "./program.ts";
import { cannotRender, type Refused } from "./refused.ts";
import type { Yaml } from "./yaml.ts";

export interface Work {
  readonly job: RenderJob;
  /** If false, only the inputs are listed, so nothing is downloaded or run. */
  readonly isRendering: boolean;
  /** In the order of the job's trees. */
  readonly trees: readonly Files[];
  readonly yaml: Yaml;
  readonly run: RunProgram;
  readonly downloads: Downloads;
  /** Await it for each file. It lets other work run, and ends a walk that is too long. */
  readonly step: () => Promise<void>;
}

/** Throws only during a render. The app's inputs can still be listed, so other apps' changes need not be refused. */
export function blockRender(work: Work, refused: Refused | null): void {
  if (refused !== null && work.isRendering) throw refused;
}

/** Returns null for another repository while the inputs are being listed, because such a repository holds no inputs. */
export function findTree(work: Work, url: string, revision: string): Files | null {
  const files = work.trees[work.job.trees.findIndex((tree) => tree.matches(url, revision))];
  if (files !== undefined) return files;
  const why = `it also reads ${url} at ${revision || "HEAD"}, which is no branch of a configured repository`;
  blockRender(work, cannotRender(why, "The bot's admin must add that repository: see docs/use/delivery/git.md."));
  return null;
}

export const textsAt = (value: Json | undefined, ...path: readonly string[]): readonly string[] =>
  listAt(value, ...path).map(String);
