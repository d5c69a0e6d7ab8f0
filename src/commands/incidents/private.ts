// `incident private`: moves a public incident to a private channel.

import { refuse } from "../../core/refusal.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { confirmationReply, incidentParam } from "./params.ts";

export const makePrivate = defineOwn({
  name: "incident private",
  stops: false,
  summary: "Move an incident to a private channel",
  examples: ["incident private", "incident private inc-12"],
  params: { incident: incidentParam },
  needs: ["incidents"],
  run: async ({ incidents }, { incident }, commandContext) =>
    commandContext.isPressed === true
      ? refuse(
          "forged-vote",
          "A button can't make an incident private.",
          "Type `/ops incident private` in its channel.",
        )
      : confirmationReply(
          await incidents.makePrivate(incident, commandContext),
          ({ id, room }) => `${id} is private. The bot creates #${room.name} and invites its people.`,
        ),
});
