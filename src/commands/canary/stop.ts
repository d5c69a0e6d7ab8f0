// `canary stop`: restores the route's weights. That was approved with the start, so it needs no votes.

import { message } from "../../core/messages/message.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { word } from "../../core/verbs/params.ts";

export const stopCanary = defineOwn({
  name: "canary stop",
  stops: true,
  summary: "Stop a canary and put its weights back",
  examples: ["canary stop r-7k2m9qd"],
  params: { id: word({ usage: "REQUEST", summary: "the canary's request" }) },
  needs: ["canaries"],
  async run({ canaries }, { id }) {
    const text = `The canary ${id} is stopped. The bot now puts the weights back.`;
    return (await canaries.stop(id)) ?? message(text, [{ kind: "text", icon: "undo", text: [text] }]);
  },
});
