// Says why no place in the repository is changed, and what to do instead.
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { fieldName, type Goal, workloadName } from "../../../kubernetes/locate/goal.ts";
import type { Automation } from "./automation.ts";
import type { Candidate } from "./candidate.ts";
import { dottedPath } from "./nodes.ts";
import type { Search } from "./wanted.ts";

export function placeName({ input, document, path }: Candidate, { app, parent }: Search): string {
  if ((input.isParents ? parent : app)?.title === null) return "a file of an app that you can't read";
  return oneLine(path.length === 0 ? input.path : `${input.path} at ${dottedPath(document, path)}`, 200);
}

export const refuseAlreadyInGit = (search: Search): Refusal =>
  refuse("already-so", `Git already has this for ${workloadName(search)}.`, "If the cluster differs, sync the app.");

export const refuseAutoscaled = (search: Search): Refusal =>
  refuse(
    "no-place-in-git",
    `Git leaves the replicas of ${workloadName(search)} to an autoscaler.`,
    "Change the autoscaler's limits in the repository.",
  );

export function refuseNotRendered(search: Search, count: number): Refusal {
  const text = count === 0 ? "does not render" : "renders more than one";
  const message = `The app ${text} ${workloadName(search)} from the head of its branch.`;
  const hint =
    count === 0
      ? "If a commit has removed or renamed it, sync the app or revert that commit. Otherwise change what creates it."
      : "Remove the duplicates from the repository, or make this change there yourself.";
  return refuse("no-place-in-git", message, hint);
}

/** The renderer's message may name the app's files. */
export const refuseFailedRender = (search: Search, refusal: Refusal): Refusal =>
  search.app.title !== null
    ? refusal
    : refuse(
        refusal.code,
        `The app of ${workloadName(search)} can't be rendered.`,
        "Ask somebody who can read the app to try it.",
      );

export function refuseAutomated(
  search: Search,
  goal: Goal,
  automation: Automation,
  candidate: Candidate | null,
): Refusal {
  const where = candidate === null ? "" : ` in ${placeName(candidate, search)}`;
  const message = `${automation.name} sets ${fieldName(goal, search)}${where}. A commit would work against it.`;
  return refuse("owner-reverts", message, automation.hint);
}
