// Audit events of the web page: who entered, and who confirmed an action by which proof.
import {
  botEvent,
  count,
  type EventKind,
  oneOf,
  personEvent,
  refusal,
  says,
  text,
  textOrNull,
  texts,
} from "./event-kind.ts";

const way = oneOf(["passkey", "sign-in"], "How the person proved who they are.");
const fingerprint = text("The passkey's fingerprint.");

export const webEvents = {
  "web.entered": {
    details: { way, fingerprint, says },
    required: ["way"],
    success: personEvent({ code: "web.entered", channel: null, details: { way: "sign-in" } }),
    failure: "web.refused",
  },
  "web.confirmed": {
    details: {
      way,
      action: oneOf(
        ["command", "press", "vote", "kubeconfig", "recording"],
        "What was confirmed. Its own entry follows.",
      ),
      fingerprint,
      authenticatedAt: count("When the person authenticated, in ms since 1970."),
      acr: textOrNull("How strongly, as the identity provider names it."),
      amr: texts("By which methods."),
      says,
    },
    required: ["way", "action"],
    success: personEvent({
      code: "web.confirmed",
      channel: null,
      details: { way: "passkey", action: "vote", fingerprint: "3f0c 91d2 7be4 05aa c218 6d7e 40b9 f153" },
    }),
    failure: "web.refused",
  },
  "web.refused": {
    details: { refusal, says },
    required: ["refusal"],
    success: "web.entered",
    failure: botEvent({
      code: "web.refused",
      outcome: "refused",
      details: { refusal: "forged-request", says: "This form was not sent from the bot's own page." },
    }),
  },
} as const satisfies Record<string, EventKind>;
