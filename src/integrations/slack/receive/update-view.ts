// Updates an open Slack form with an answer that comes after the acknowledgement.
// The update is not sent twice, since the second could replace a form that the person has filled in meanwhile.
import type { ModalView } from "@slack/types";
import { message } from "../../../core/messages/message.ts";
import { failureText, toFailure } from "../failure.ts";
import { retryOptions } from "../post.ts";
import { answerView } from "../render/views.ts";
import { retrySlackCall } from "../retry.ts";
import type { Ack, SlackContext } from "./context.ts";

/** Well within Slack's three seconds, so that the person quickly sees that a slow submission was received. */
export const ackMs = 700;

/**
 * Slack may apply an acknowledgement after a later call, and an "In progress" that it applies last stays forever.
 * Together with `ackMs`, this wait exceeds the three seconds in which Slack accepts an acknowledgement.
 */
const settleMs = 2_500;

/** Replaces "In progress". Resolves to whether the person can see the view. Call it once. */
export type FinishProgress = (view: ModalView) => Promise<boolean>;

/** Acknowledges a submission with "In progress". That view has no controls, so nothing newer can replace it meanwhile. */
export async function showProgress(slack: SlackContext, viewId: string, ack: Ack): Promise<FinishProgress> {
  if (!(await tryAck(slack, ack, { response_action: "update", view: inProgressView() }))) return async () => false;
  const settledAt = slack.clock.now() + settleMs;
  return async (view) => {
    const leftMs = Math.min(settleMs, settledAt - slack.clock.now());
    if (leftMs > 0) await slack.clock.wait(leftMs);
    const outcome = await update(slack, { view_id: viewId, view });
    if (outcome === "failed") await update(slack, { view_id: viewId, view: notShownView() });
    return outcome === "shown";
  };
}

/** False if Slack did not get the acknowledgement, and so shows nothing of it. */
export async function tryAck(slack: SlackContext, ack: Ack, response: Record<string, unknown>): Promise<boolean> {
  try {
    await ack(response);
    return true;
  } catch (error) {
    slack.log.warn("a form could not be acknowledged", { error: error instanceof Error ? error : null });
    return false;
  }
}

function inProgressView(): ModalView {
  const text = ["This takes a little longer. The answer will appear here."];
  return answerView("In progress", message("In progress", [{ kind: "text", icon: "wait", text }]));
}

function notShownView(): ModalView {
  const text = ["The answer can't be shown in this form. It follows as a message."];
  return answerView("Answer", message("Answer", [{ kind: "text", icon: "info", text }]));
}

/** After this time the answer is sent another way. */
const showMs = 10_000;

/** Returns true if Slack accepted the view. With a `hash` it replaces only that version of the form. */
export async function replaceView(slack: SlackContext, viewId: string, view: ModalView, hash = ""): Promise<boolean> {
  return (await update(slack, { view_id: viewId, view, ...(hash !== "" && { hash }) })) === "shown";
}

/** Sending the same view twice is harmless. */
async function update(slack: SlackContext, args: Record<string, unknown>): Promise<"shown" | "closed" | "failed"> {
  try {
    await retrySlackCall(retryOptions(slack, showMs, "views.update"), () =>
      slack.clients.urgent.call("views.update", args),
    );
    return "shown";
  } catch (error) {
    const why = failureText(toFailure(error));
    slack.log.warn("a form could not be updated", { why });
    return why === "not_found" ? "closed" : "failed";
  }
}
