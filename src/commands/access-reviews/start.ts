// `access review start`: asks a group to keep or revoke each grant and permanent binding in a scope.

import { draft } from "../../changes/drafts/change.ts";
import { examplePart } from "../../core/hint.ts";
import { asGroupName } from "../../core/ids.ts";
import { digestOf } from "../../core/json/digest.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { signInAgainHint } from "../../core/sign-in-again.ts";
import { dayMs, hourMs } from "../../core/time/duration.ts";
import { plainTime } from "../../core/time/plain-time.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { checkNeeds } from "../../core/verbs/check.ts";
import { flag, parsedFlag, withKeyword, word } from "../../core/verbs/params.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import {
  type AccessReviewTerms,
  formatAccessReviewScope,
  formatUnansweredRule,
  maxAccessReviewItems,
} from "../../features/access/model/access-review.ts";
import { gatherAccess } from "../../features/access-reviews/model/gather.ts";
import { acrossParams, targetsAcross } from "../../kubernetes/live/across-clusters.ts";

const example = "access review start platform -n shop for 7d --unanswered keep";
const badArgument = (message: string): Refusal => refuse("bad-argument", message, examplePart(example));

export const startAccessReview = defineChange({
  name: "access review start",
  intent: "other",
  usableBy: [],
  stops: false,
  schema: 1,
  summary: "Ask a group to review who has access",
  examples: [example, "access review start security --unanswered revoke because of the quarterly audit"],
  params: {
    reviewers: word({ usage: "GROUP", summary: "the group that reviews" }),
    for: withKeyword(
      "for",
      parsedFlag({ usage: "DURATION", summary: "time to answer, from 1h to 31d; 7d if left out" }, readDuration),
    ),
    unanswered: flag({ usage: "keep|revoke", summary: "what happens to access without an answer; required" }),
    ...acrossParams,
  },
  needs: [...checkNeeds, "accessReviews", "people"],
  observe: async (ports, args, { person, requestedAt, incident }) => {
    const { unanswered, cluster, namespace, for: lengthMs = 7 * dayMs } = args;
    if (incident !== undefined) return badArgument("An access review can't start in the channel of an incident.");
    if (unanswered !== "keep" && unanswered !== "revoke")
      return badArgument("Choose what happens without an answer: --unanswered keep or --unanswered revoke.");
    if (lengthMs < hourMs || lengthMs > 31 * dayMs) return badArgument("An access review lasts from 1h to 31d.");
    if (ports.clock.now() > requestedAt + lengthMs / 2)
      return badArgument("More than half of the time to answer has passed since the request.");
    const targets = targetsAcross(ports.clusters, args);
    if (isRefusal(targets)) return targets;
    const before = await ports.accessReviews.toReplace();
    if (isRefusal(before)) return before;
    const reviewers = asGroupName(args.reviewers);
    const members = await ports.people.members(reviewers);
    if (isRefusal(members)) return members;
    if (members.length === 0) return badArgument(`The group ${reviewers} has no members.`);
    const id = `ar-${digestOf([reviewers, requestedAt]).slice(-6)}`;
    const terms: AccessReviewTerms = {
      id,
      reviewers,
      unanswered,
      until: requestedAt + lengthMs,
      ...(cluster && { cluster }),
      ...(namespace && { namespace }),
    };
    const { found, gaps } = await gatherAccess({ ports, person }, terms);
    if (found.length === 0 && gaps.length > 0 && person.isLapsed === true)
      return refuse("groups-too-old", `The bot found no access to review. ${gaps[0]}`, signInAgainHint);
    if (found.length === 0)
      return badArgument(
        `The bot found no access to review in ${formatAccessReviewScope(terms)}. ${gaps[0] ?? ""}`.trim(),
      );
    if (found.length > maxAccessReviewItems)
      return badArgument(
        `A review takes at most ${maxAccessReviewItems} items, not ${found.length}. Choose a cluster or a namespace.`,
      );
    return { before, terms };
  },
  // The items are not part of the plan, because grants come and go while it waits for votes.
  decide: ({ before, terms }) =>
    draft({
      title: `Access review of ${formatAccessReviewScope(terms)} by ${terms.reviewers} until ${plainTime(terms.until)} (${terms.id})`,
      changes: [
        { kind: "setting", setting: "access-review", item: "latest", before, after: { name: "latest", ...terms } },
      ],
      goals: [{ kind: "setting", setting: "access-review", item: "latest", value: true }],
      undo: { kind: "none", because: "the requester can stop it with “access review stop”." },
      risks: [],
      notes: [formatUnansweredRule(terms), "Reviewers see the grants and bindings that the requester may read."],
    }),
});
