// Finds the shared place whose image a new key or entry overrides.
// No other edit leaves the other environments alone, but their next release will miss this app. So the card says it.
import { visible } from "../../../core/text/visible.ts";
import type { Rejected } from "../../../kubernetes/locate/choose.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import type { Candidate } from "./candidate.ts";
import { nodeText } from "./nodes.ts";

interface Alternatives {
  readonly goal: Goal;
  /** All candidates, narrowest first. */
  readonly candidates: readonly Candidate[];
  readonly rejected: readonly Rejected<Candidate>[];
}

/** Returns null if the edit overrides no other file of the repository. */
export function findOverridden(chosen: Candidate, { goal, candidates, rejected }: Alternatives): Candidate | null {
  if (goal.kind !== "image" || (chosen.tier !== "override" && chosen.tier !== "guess")) return null;
  const shared = [
    ...rejected.filter(({ setsField }) => setsField).map(({ candidate }) => candidate),
    ...candidates.filter(({ tier }) => tier === "base"),
  ];
  const holdsImage = ({ document, assignments }: Candidate) =>
    assignments.some(({ path }) => {
      const text = nodeText(document, ...path);
      return text !== "" && String(goal.current).includes(text);
    });
  return shared.find((other) => other.input.path !== chosen.input.path && holdsImage(other)) ?? null;
}

export const formatOverridden = (place: string): string =>
  visible(`The commit overrides ${place}. Later changes of the image there no longer reach this app.`);
