// `access review stop`: ends the access review before its deadline.

import { notice } from "../../core/messages/notice.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineOwn } from "../../core/verbs/action.ts";

export const stopAccessReview = defineOwn({
  name: "access review stop",
  stops: true,
  summary: "End the access review early",
  examples: ["access review stop"],
  params: {},
  needs: ["accessReviews"],
  run: async ({ accessReviews }, _args, { person }) => {
    const stopped = await accessReviews.stop(person);
    return isRefusal(stopped)
      ? stopped
      : notice("ok", [`Access review ${stopped.id} is stopped. Unanswered access stays. Requests that it made go on.`]);
  },
});
