// Plays a story's controllers: which pods there are when, and how the request for the change ends.
import { firstReadyAt, firstSecond, isReady, lastSecond, makePod, type Pod } from "./kubelet.ts";
import { never, type Story } from "./story.ts";

export interface Rollout {
  readonly pods: readonly Pod[];
  readonly end: { readonly at: number; readonly state: "done" | "failed" | "unconfirmed" };
  replicasAt(at: number): number;
}

const progressDeadline = 600;
const verifyWithin = 1_200;

export function rollOut(story: Story): Rollout {
  const { replicas = 2, scaleTo, scaling, recreate, neighbour } = story;
  const replicasAt = (at: number): number =>
    at < 0 ? replicas : scaling !== undefined && at >= scaling.at ? scaling.to : (scaleTo ?? replicas);
  const old = Array.from({ length: replicas }, (_, n) => {
    const fate = story.old?.(n) ?? {};
    return makePod("web", "old", n, fate.age === undefined ? firstSecond : -fate.age, fate);
  });
  const fresh: Pod[] = [];
  const add = (bornAt: number): Pod => {
    const revision = scaleTo === undefined ? "new" : "old";
    const pod = makePod("web", revision, 100 + fresh.length, bornAt, story.fresh?.(fresh.length) ?? {});
    fresh.push(pod);
    return pod;
  };
  const resize = (from: number, to: number, at: number): void => {
    for (let n = from; n < to; n += 1) add(at);
    for (const pod of [...old, ...fresh].filter(({ goneAt }) => goneAt > at).slice(to)) if (to < from) pod.goneAt = at;
  };
  if (scaleTo !== undefined) resize(replicas, scaleTo, 1);
  let next = 1;
  for (const pod of scaleTo === undefined ? old : []) {
    if (recreate) add(3);
    else if (next <= lastSecond) next = firstReadyAt(add(next));
    pod.goneAt = recreate ? 1 : next;
  }
  if (scaling !== undefined) resize(scaleTo ?? replicas, scaling.to, scaling.at);
  // The loop also reaches the successors that it adds.
  for (const pod of fresh) if (pod.evictedAt < lastSecond) add(pod.evictedAt + 1);
  const own = [...old, ...fresh];
  const others = neighbour === undefined ? [] : [makePod("cart", "old", 0, firstSecond, neighbour)];
  const isDone = (at: number): boolean =>
    (scaleTo === undefined ? fresh : own).filter((pod) => isReady(pod, at)).length >= replicasAt(at);
  const progressAt = Math.max(1, ...fresh.map(firstReadyAt).filter((at) => at !== never));
  const givesUpAt = scaleTo === undefined ? Math.min(verifyWithin, progressAt + progressDeadline) : verifyWithin;
  let at = 2;
  while (at < givesUpAt && !isDone(at)) at += 1;
  const state = isDone(at) ? "done" : at < verifyWithin ? "failed" : "unconfirmed";
  return { pods: [...own, ...others], end: { at, state }, replicasAt };
}
