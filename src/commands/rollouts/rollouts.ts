// `rollouts`: shows the step, weight and analyses of each Argo Rollout.

import { joinGaps } from "../../core/gaps.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { scope, targetCluster } from "../../core/verbs/params.ts";
import { rolloutResource } from "../../kubernetes/argo-rollout.ts";
import { createLister } from "../../kubernetes/live/list.ts";
import { readLive, requireCluster } from "../../kubernetes/live/live.ts";
import { type RolloutListing, render, withoutLargeFields } from "./argo/render.ts";

export const rollouts = defineRead({
  name: "rollouts",
  usableBy: ["runbooks", "schedules"],
  shows: ["get"],
  summary: "Show the step, weight and analysis of Argo Rollouts",
  examples: ["rollouts", "rollouts releases", "rollouts recommender"],
  params: {
    target: scope({ kinds: [rolloutResource], summary: "a cluster, a namespace or a Rollout; all if left out" }),
  },
  needs: ["clusters"],
  async observe({ clusters }, { target }) {
    if (target.kind === "object") {
      const live = await readLive(clusters, target.object);
      return isRefusal(live) ? live : { items: [live], gaps: [] };
    }
    const onlyCluster = targetCluster(target);
    const namespace = target.kind === "namespace" ? target.namespace : null;
    const read = async (name: string): Promise<RolloutListing> => {
      const cluster = requireCluster(clusters, name);
      const list = isRefusal(cluster)
        ? cluster
        : await createLister(cluster, namespace, { maxPages: 10, keep: withoutLargeFields });
      return isRefusal(list) ? { items: [], gaps: [`${list.message} ${list.hint}`] } : list(rolloutResource);
    };
    const found = await Promise.all(
      (onlyCluster === null ? clusters.all().map(({ name }) => name) : [onlyCluster]).map(read),
    );
    return { items: found.flatMap(({ items }) => items), ...joinGaps(found) };
  },
  answer: (found: RolloutListing, _args, context) => render(found, context),
});
