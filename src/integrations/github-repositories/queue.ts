// Reads and changes a pull request's place in GitHub's merge queue.

import { oneLine } from "../../core/text/one-line.ts";
import type { Zod } from "../system/answer-schema.ts";
import type { Block, HostedPullRequest } from "../system/git/host.ts";
import type { Github } from "./graphql.ts";
import * as schemas from "./schemas.ts";

const placeQuery = `query Place($owner: String!, $name: String!, $number: Int!) {
  repository(owner: $owner, name: $name) {
    pullRequest(number: $number) {
      state
      isInMergeQueue
      timelineItems(last: 1, itemTypes: [REMOVED_FROM_MERGE_QUEUE_EVENT]) {
        nodes { ... on RemovedFromMergeQueueEvent { reason } }
      }
    }
  }
}`;
const placeAnswer = (z: Zod) =>
  z.object({
    pullRequest: z.nullable(
      z.object({
        state: z.string(),
        isInMergeQueue: z.boolean(),
        timelineItems: z.object({ nodes: z.listOrNull(z.nullable(z.object({ reason: z.nullable(z.string()) }))) }),
      }),
    ),
  });

const enqueueMutation = `mutation Enqueue($input: EnqueuePullRequestInput!) {
  result: enqueuePullRequest(input: $input) { mergeQueueEntry { id } }
}`;
const dequeueMutation = `mutation Dequeue($input: DequeuePullRequestInput!) {
  result: dequeuePullRequest(input: $input) { mergeQueueEntry { id } }
}`;

export type Place = Required<Pick<Block, "queue" | "statusText">>;

/** Returns null if GitHub does not say. */
export async function readPlace({ graphql }: Github, number: number): Promise<Place | null> {
  const pull = (await graphql.find(placeAnswer, placeQuery, { number }))?.pullRequest;
  if (!pull) return null;
  // If the queue has merged it since the caller's read, it was not thrown out.
  if (pull.isInMergeQueue || pull.state === "MERGED") return { queue: "queued", statusText: "" };
  const [removal] = pull.timelineItems.nodes;
  return { queue: removal ? "removed" : "outside", statusText: oneLine(removal?.reason ?? "", 200) };
}

const readNodeId = async ({ calls }: Github, number: number) =>
  (await calls.read(schemas.nodeId, `/pulls/${number}`)).node_id;

export const addToQueue = async (github: Github, { number, head }: HostedPullRequest) =>
  github.graphql.mutate(enqueueMutation, { pullRequestId: await readNodeId(github, number), expectedHeadOid: head });

export const removeFromQueue = async (github: Github, number: number) =>
  github.graphql.mutate(dequeueMutation, { id: await readNodeId(github, number) });
