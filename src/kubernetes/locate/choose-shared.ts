// Chooses between a new key for one container and one that reaches all containers with its image.
// People expect the second: a chart that gives them one tag means them to run one version, and a key for one container
// would keep it from every later release.
import type { KubeObject } from "../../core/kube/kube.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { findImages } from "../find-images.ts";
import { type Attempt, type Choice, choose, type Rank, type Rejected } from "./choose.ts";
import type { Goal } from "./goal.ts";
import { failedEdit } from "./prove.ts";

interface Ranking<C, P> {
  readonly isRival: (a: C, b: C) => boolean;
  /** How many containers the edit leaves with the old image. */
  readonly countLeft: (proof: P) => number;
}

/** A place that holds the value is taken as it is. Only among new keys does the wider one win. */
export async function chooseShared<C extends Rank, P extends { readonly kind: "proved" }>(
  candidates: readonly C[],
  attempt: (candidate: C, rejected: readonly Rejected<C>[]) => Attempt<P>,
  { isRival, countLeft }: Ranking<C, P>,
): Promise<Choice<C, P> | Refusal> {
  let earlier: readonly Rejected<C>[] = [];
  const attemptFirst = (candidate: C, rejected: readonly Rejected<C>[]) => {
    earlier = rejected;
    return attempt(candidate, rejected);
  };
  const first = await choose(candidates, attemptFirst, isRival);
  if (isRefusal(first) || first.kind !== "chosen" || first.candidate.tier !== "override") return first;
  const left = countLeft(first.proof);
  if (left === 0) return first;
  const attemptWider = (candidate: C): Attempt<P> => {
    const made = attempt(candidate, earlier);
    const prove = async () => {
      const proof = await made.prove();
      const isWider = isRefusal(proof) || proof.kind === "failed" || countLeft(proof) < left;
      return isWider ? proof : failedEdit("reaches no more containers");
    };
    return { ...made, prove };
  };
  const later = candidates.slice(candidates.indexOf(first.candidate) + 1).filter(({ tier }) => tier === "override");
  const wider = await choose(later, attemptWider, isRival);
  return isRefusal(wider) || wider.kind === "chosen" ? wider : first;
}

export const countOldImages = (objects: readonly KubeObject[], { kind, current }: Goal): number =>
  kind === "image" ? objects.flatMap(findImages).filter((pair) => pair.endsWith(`=${current}`)).length : 0;
