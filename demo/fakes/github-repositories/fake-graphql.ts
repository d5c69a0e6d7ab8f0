// The GraphQL operations of the fake GitHub, which it tells apart by their names.

import { type Json, numberAt, textAt } from "../../../src/core/json/json.ts";
import type { FakeSystemCall } from "../system/fake.ts";
import { ok, type Route } from "../system/git/fake-host.ts";
import type { FakePullRequest, FakeRepository } from "../system/git/fake-repository.ts";

export const nodeId = ({ number }: FakePullRequest): string => `PR_${number}`;

/** A query becomes a read, and a mutation a write, of `/graphql/NAME`. */
export function toRoute(home: string, call: FakeSystemCall): FakeSystemCall {
  const [, kind, name] = /^(query|mutation) (\w+)/.exec(textAt(call.body as Json, "query")) ?? [];
  return { ...call, method: kind === "query" ? "GET" : "POST", path: `${home}/graphql/${name}` };
}

const unprocessable = (message: string) => ok({ data: { result: null }, errors: [{ type: "UNPROCESSABLE", message }] });
const entryOf = ({ number }: FakePullRequest) => ok({ data: { result: { mergeQueueEntry: { id: `MQE_${number}` } } } });
const isQueued = ({ state, queue }: FakePullRequest): boolean => state === "open" && queue === "queued";

export function graphql(git: FakeRepository): readonly Route[] {
  const query =
    (show: (pull: FakePullRequest) => object): Route[1] =>
    (_, { body }) => {
      const pull = git.pullRequests[numberAt(body, 0, "variables", "number") - 1];
      return ok({ data: { repository: { pullRequest: pull ? show(pull) : null } } });
    };
  const named = (body: Json, key: string) =>
    git.pullRequests.find((pull) => nodeId(pull) === textAt(body, "variables", "input", key));
  return [
    [
      "GET /graphql/ClassicRule",
      (_, { body }) => {
        const {
          hasQueue,
          needsReview,
          needsSignatures = false,
        } = git.protections.get(textAt(body, "variables", "branch")) ?? {};
        const refUpdateRule = {
          requiredApprovingReviewCount: needsReview ? 1 : 0,
          requiresCodeOwnerReviews: false,
          requiresSignatures: needsSignatures,
        };
        return ok({ data: { repository: { mergeQueue: hasQueue ? { id: "MQ_1" } : null, ref: { refUpdateRule } } } });
      },
    ],
    [
      "GET /graphql/Review",
      query(({ review }) => ({ reviewDecision: review === "approved" ? "APPROVED" : "REVIEW_REQUIRED" })),
    ],
    [
      "GET /graphql/Place",
      query((pull) => ({
        state: pull.state.toUpperCase(),
        isInMergeQueue: isQueued(pull),
        timelineItems: { nodes: pull.queue === "removed" ? [{ reason: "failed_checks" }] : [] },
      })),
    ],
    [
      "POST /graphql/Enqueue",
      (_, { body }) => {
        const pull = named(body, "pullRequestId");
        if (pull?.state !== "open" || isQueued(pull) || !git.protections.get(pull.base)?.hasQueue)
          return unprocessable("Pull request can't be added to the queue");
        if (![pull.head, ""].includes(textAt(body, "variables", "input", "expectedHeadOid")))
          return unprocessable("Head sha didn't match expected head sha");
        pull.queue = "queued";
        return entryOf(pull);
      },
      "enqueue",
    ],
    [
      "POST /graphql/Dequeue",
      (_, { body }) => {
        const pull = named(body, "id");
        if (pull === undefined || !isQueued(pull)) return unprocessable("Pull request is not in the queue");
        pull.queue = "removed";
        return entryOf(pull);
      },
      "dequeue",
    ],
  ];
}
