// `kubeconfig`: links to the page that shows the holder of a token grant their kubeconfig, once.
// The kubeconfig never passes through Slack.

import { code, message, time } from "../../core/messages/message.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { parsedWord } from "../../core/verbs/params.ts";
import { grantParam, readGrantId } from "../../features/access/model/find-grant.ts";

export const fetchKubeconfig = defineOwn({
  name: "fetch",
  stops: false,
  summary: "Get the kubeconfig of your temporary access (shown once)",
  examples: ["kubeconfig r-4k7m2qx"],
  params: { grant: parsedWord(grantParam, readGrantId) },
  needs: ["identity"],
  run: async ({ identity }, args, commandContext) => {
    const offer = await identity.handOver(commandContext.person, args.grant);
    if (isRefusal(offer)) return offer;
    const provider = identity.provider ?? "the company's sign-in";
    return message(`Your link to the kubeconfig of ${args.grant}`, [
      {
        kind: "text",
        icon: "lock",
        text: [
          { kind: "link", url: offer.url, text: "Sign in and get the kubeconfig" },
          " for ",
          code(args.grant),
          `: first with Slack, then with ${provider}. The link works once, in one browser, until `,
          time(offer.expiresAt),
          ".",
        ],
      },
      {
        kind: "small",
        text: ["The page shows the kubeconfig once. Don't share the link."],
      },
    ]);
  },
});
