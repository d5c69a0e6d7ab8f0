// Checks who may review a use of break-glass, and records verdicts until the review is complete.

import { isHuman, toPersonRef } from "../../core/person.ts";
import type { GivenVerdict } from "../../core/ports/break-glass.ts";
import type { Review } from "../../core/records/break-glass.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";

/** Pure. The review ends when it has enough verdicts. One “not-ok” makes the whole review not ok. */
export function addVerdict(review: Review, verdict: GivenVerdict, now: number): Review | Refusal {
  const refusal = checkReviewer(review, verdict);
  if (refusal !== null) return refusal;
  const verdicts = [
    ...review.verdicts,
    { by: toPersonRef(verdict.by), ok: verdict.ok, reason: verdict.reason.trim(), at: now },
  ];
  const isDone = verdicts.length >= review.rule.count;
  const state = !isDone ? "open" : verdicts.every(({ ok }) => ok) ? "ok" : "not-ok";
  return { ...review, verdicts, state, revision: review.revision + 1 };
}

function checkReviewer(review: Review, { by, reason }: GivenVerdict): Refusal | null {
  if (review.state !== "open")
    return refuse("no-review", `The break-glass on ${review.request} is already reviewed.`, "See all: `/ops reviews`");
  const prefix = `You can't review the break-glass on ${review.request}`;
  if ([review.by.human, ...review.concerned].some((human) => isHuman(by, human)))
    return refuse(
      "own-request",
      `${prefix}: ${isHuman(by, review.by.human) ? "you used it" : "you requested or wrote that change, or got access by it"}.`,
      `Somebody else from ${formatReviewers(review)} must review it.`,
    );
  const { group, escalateTo } = review.rule;
  if (!by.groups.some((name) => name === group || name === escalateTo))
    return refuse(
      "not-eligible",
      `${prefix}: only ${formatReviewers(review)} can.`,
      `Ask somebody from ${formatReviewers(review)}.`,
    );
  if (review.verdicts.some((verdict) => isHuman(by, verdict.by.human)))
    return refuse("already-voted", `You have already reviewed ${review.request}.`, "See what is open: `/ops reviews`");
  if (reason.trim() !== "") return null;
  return refuse(
    "reason-required",
    "A review needs a reason.",
    `Say why: \`/ops review ${review.request} ok because …\` (or “not-ok”)`,
  );
}

export function formatReviewers({ rule }: Pick<Review, "rule">): string {
  return rule.escalateTo === null || rule.escalateTo === rule.group
    ? rule.group
    : `${rule.group} or ${rule.escalateTo}`;
}

/** Refuses a further use while the person has an overdue review, or too many open ones; else null. */
export function checkUnreviewedUses(openReviews: readonly Review[], openUses: number, now: number): Refusal | null {
  const overdue = openReviews.find((review) => now >= review.dueAt);
  const blocking = overdue ?? (openReviews.length >= openUses ? openReviews[0] : undefined);
  if (blocking === undefined) return null;
  const missing = blocking.rule.count - blocking.verdicts.length;
  const overdueNote = overdue === undefined ? "" : ", and it is overdue";
  return refuse(
    "review-missing",
    `You can't use break-glass: your last use, on ${blocking.request}, still needs ${counted(missing, "review")} from ${formatReviewers(blocking)}${overdueNote}.`,
    `Ask them to type \`/ops review ${blocking.request} ok because …\``,
    [{ label: `Show ${blocking.request}`, command: `request ${blocking.request}` }],
  );
}
