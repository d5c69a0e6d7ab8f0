// Updates an open Slack form with an answer that comes after the acknowledgement.
import type { ModalView } from "@slack/types";
import { message } from "../../../core/messages/message.ts";
import { failureOf, failureText } from "../failure.ts";
import { retryOptionsOf } from "../post.ts";
import { answerView } from "../render/views.ts";
import { retrySlackCall } from "../retry.ts";
import type { SlackContext } from "./context.ts";

/** Well within Slack's three seconds, so that the person quickly sees that a slow submission was received. */
export const ackMs = 700;

export function inProgressView(): ModalView {
  const text = ["This takes a little longer. The answer will appear here."];
  return answerView("In progress", message("In progress", [{ kind: "text", icon: "wait", text }]));
}

/** After this the answer goes another way. */
const showMs = 10_000;

/** Returns true if Slack accepted the view. Sending the same view twice is harmless. */
export async function show(talk: SlackContext, viewId: string, view: ModalView): Promise<boolean> {
  try {
    await retrySlackCall(retryOptionsOf(talk, showMs, "views.update"), () =>
      talk.clients.urgent.call("views.update", { view_id: viewId, view }),
    );
    return true;
  } catch (error) {
    talk.log.warn("a form could not be updated", { why: failureText(failureOf(error)) });
    return false;
  }
}
