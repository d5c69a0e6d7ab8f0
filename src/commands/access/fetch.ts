// `kubeconfig`: links to the page that shows the holder of a token grant their kubeconfig, once.
// The kubeconfig never passes through Slack.

import { code, message, runButton, time } from "../../core/messages/message.ts";
import { notice } from "../../core/messages/notice.ts";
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
  needsSignIn: () => true,
  run: async ({ identity }, args, commandContext) => {
    // The web page needs no link: it hands the kubeconfig over itself, once this verb has let the person through.
    if (commandContext.webProof !== undefined)
      return notice(
        "lock",
        ["The kubeconfig is shown once."],
        [runButton("Get the kubeconfig", `fetch ${args.grant}`)],
      );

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
