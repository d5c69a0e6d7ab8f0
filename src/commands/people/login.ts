// `login`: gives a sign-in link that ties a Slack account to a person at the identity provider.

import { code, message, type Part, time } from "../../core/messages/message.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { sentence } from "../../core/verbs/command-text.ts";

const firstSignInNote = "The first sign-in needs Slack. If Slack is down, go on with your passkey until it is back.";

export const login = defineOwn({
  name: "login",
  stops: false,
  summary: "Sign in, or refresh your groups",
  examples: ["login"],
  params: {},
  needs: ["identity"],
  needsSignIn: ({ link }) => link !== undefined,
  run: async ({ identity }, _args, commandContext) => {
    const { person, webProof } = commandContext;
    const provider = identity.provider ?? "the company's sign-in";
    const { tooOld } = identity.groupSources(person);
    const parts: Part[] = [];
    if (person.link !== undefined)
      parts.push({
        kind: "text",
        icon: "ok",
        text: [
          "You are signed in as ",
          code(person.link.subject),
          ` at ${provider} since `,
          time(person.link.linkedAt),
          ". Your groups were read at ",
          time(person.link.renewedAt ?? person.link.seenAt),
          ".",
        ],
      });
    if (tooOld !== null) parts.push({ kind: "text", icon: "warn", text: sentence(tooOld) });
    // The web page's own sign-in has just read the groups again, and needs no Slack.
    if (webProof === "sign-in" && person.link !== undefined) return message("You are signed in", parts);

    const offer = await identity.begin(person);
    if (isRefusal(offer)) return offer;
    if (webProof !== undefined) parts.push({ kind: "text", icon: "info", text: [firstSignInNote] });
    parts.push(
      {
        kind: "text",
        icon: "lock",
        text: [
          { kind: "link", url: offer.url, text: person.link === undefined ? "Sign in" : "Sign in again" },
          `: first with Slack, then with ${provider}. The link works once, in one browser, until `,
          time(offer.expiresAt),
          ".",
        ],
      },
      {
        kind: "small",
        text: ["Don't share this link, and never open one that somebody sent you."],
      },
    );
    return message(
      person.link === undefined ? "Your link to sign in" : "You are signed in. Here is a link to sign in again",
      parts,
    );
  },
});
