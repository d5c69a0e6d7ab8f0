// `done`: lets the holder of a grant end it early. Like `revoke`, but only for the holder.

import { grantEndedMessage } from "../../changes/render/grant.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { parsedWord } from "../../core/verbs/params.ts";
import { grantParam, readGrantId } from "../../features/access/model/find-grant.ts";

export const done = defineOwn({
  name: "done",
  stops: false,
  summary: "End access that you no longer need",
  examples: ["done r-4k7m2qx"],
  params: { grant: parsedWord(grantParam, readGrantId) },
  needs: ["grants"],
  run: async ({ grants }, args, commandContext) => {
    const ended = await grants.end(args.grant, commandContext.person, { how: "done", reason: null });
    return isRefusal(ended) ? ended : grantEndedMessage(ended);
  },
});
