// `unlink`: lets an admin sign somebody out, for example when an account is gone or was taken over.

import { code, message, personName } from "../../core/messages/message.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { optionalRest, parsedWord } from "../../core/verbs/params.ts";
import { parseReason } from "../../core/verbs/reason.ts";

export const unlink = defineOwn({
  name: "unlink",
  stops: false,
  summary: "Sign somebody out",
  examples: ["unlink @U012AB3CD", "unlink @U012AB3CD because the phone was stolen"],
  params: {
    account: parsedWord({ usage: "@PERSON", summary: "whom, as a mention" }, (text) => {
      const userId = /^@?([UW][A-Z0-9]{2,})$/.exec(text)?.[1];
      return (
        userId ??
        refuse(
          "bad-argument",
          `“${text}” is not a Slack mention.`,
          "Type `/ops unlink @PERSON` and pick the person from Slack's list.",
        )
      );
    }),
    reason: optionalRest({ usage: "REASON", summary: "why" }),
  },
  needs: ["identity"],
  run: async ({ identity }, args, commandContext) => {
    const ended = await identity.unlink(args.account, commandContext.person, parseReason(args.reason));
    if (isRefusal(ended)) return ended;
    return message("They are signed out.", [
      {
        kind: "text",
        icon: "ok",
        text: [
          personName(args.account),
          " is signed out: no longer linked with ",
          code(ended.subject),
          ". They are notified.",
        ],
      },
    ]);
  },
});
