// Says why no place in the repository is changed, and how the configuration can name one.
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { describeRejected, type Rejected } from "../../../kubernetes/locate/choose.ts";
import { fieldName, type Goal, workloadName } from "../../../kubernetes/locate/goal.ts";
import type { Candidate } from "./candidate.ts";
import { dottedPath } from "./nodes.ts";
import type { Search } from "./wanted.ts";

function placeName({ input, document, path }: Candidate, { app, parent }: Search): string {
  if ((input.isParents ? parent : app)?.title === null) return "a file of an app that you can't read";
  return oneLine(`${input.path} at ${dottedPath(document, path)}`, 200);
}

function manualChangeHint(goal: Goal): string {
  if (goal.kind === "other") return "Make this change in the repository yourself.";
  return `Make this change in the repository yourself, or ask an admin to name the file and the path under the repository's \`places\` in the configuration.`;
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
  return refuse("no-place-in-git", message, "Make this change in the repository yourself.");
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

export function refuseNoPlace(
  search: Search,
  goal: Goal,
  rejected: readonly Rejected<Candidate>[],
  note: string,
): Refusal {
  const lines = describeRejected(rejected, (candidate) => placeName(candidate, search));
  const message = [`No place in Git changes only ${fieldName(goal, search)}.`, note, ...lines];
  return refuse("no-place-in-git", message.filter(Boolean).join(" "), manualChangeHint(goal));
}

export function refuseSeveralPlaces(search: Search, goal: Goal, rivals: readonly Candidate[]): Refusal {
  const places = rivals.map((candidate) => placeName(candidate, search)).join(", and ");
  return refuse(
    "no-place-in-git",
    `Two places in Git can set ${fieldName(goal, search)}: ${places}.`,
    manualChangeHint(goal),
  );
}

export function refuseAutomated(search: Search, goal: Goal, automation: string, candidate: Candidate | null): Refusal {
  const where = candidate === null ? "" : ` in ${placeName(candidate, search)}`;
  const message = `${automation} sets ${fieldName(goal, search)}${where}. A commit would work against it.`;
  return refuse(
    "owner-reverts",
    message,
    "Change which versions the automation chooses, or turn it off for this image.",
  );
}
