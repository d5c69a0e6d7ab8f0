// `revoke`: ends a grant at once, and confirms only after the removal was read back.

import { grantEndedMessage } from "../../changes/render/grant.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { optionalRest, parsedWord } from "../../core/verbs/params.ts";
import { parseReason } from "../../core/verbs/reason.ts";
import { grantParam, readGrantId } from "../../features/access/model/find-grant.ts";

export const revoke = defineOwn({
  name: "revoke",
  stops: true,
  summary: "End temporary access now, yours or somebody's",
  examples: ["revoke r-4k7m2qx", "revoke r-4k7m2qx because the incident is over"],
  params: {
    grant: parsedWord(grantParam, readGrantId),
    reason: optionalRest({ usage: "REASON", summary: "why" }),
  },
  needs: ["grants"],
  run: async ({ grants }, args, commandContext) => {
    const ended = await grants.end(args.grant, commandContext.person, {
      how: "revoked",
      reason: parseReason(args.reason),
    });
    return isRefusal(ended) ? ended : grantEndedMessage(ended);
  },
});
