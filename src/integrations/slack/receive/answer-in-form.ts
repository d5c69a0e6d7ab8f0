// Answers a press in a form. If the work is slow, the form says "In progress" until it ends.

import type { ModalView } from "@slack/types";
import { type RefusalReply, withReplyTimeout } from "../../../core/async/reply-timeout.ts";
import { withTimeout } from "../../../core/async/timeout.ts";
import type { FormPlace, Press } from "./answer-place.ts";
import type { SlackContext } from "./context.ts";
import { type FormAnswer, refusalAnswer, showAnswer } from "./form-answer.ts";
import { refuseOnFault } from "./reply-timeout.ts";
import {
  type AnswerForm,
  formInProgress,
  inProgressView,
  noForm,
  openView,
  replaceView,
  takenView,
} from "./update-view.ts";

interface FormPress {
  readonly press: Press;
  readonly place: FormPlace;
  /** An answer that is ready within this time is shown without "In progress". */
  readonly readyMs: number;
}

export async function answerInForm(
  slack: SlackContext,
  formPress: FormPress,
  work: Promise<FormAnswer | RefusalReply>,
): Promise<void> {
  const { origin, trigger } = formPress.press;
  const ended = withReplyTimeout(slack, refuseOnFault(slack, work));
  const isReady = (await withTimeout(slack.clock, formPress.readyMs, ended, () => null)) !== null;
  const form = isReady ? formAtOnce(slack, formPress) : await showProgress(slack, formPress);

  const result = await ended;
  const formAnswer = result.kind === "refusal" ? refusalAnswer(result, origin) : result;
  await showAnswer(slack, formAnswer, { form, origin, trigger });
}

function formAtOnce(slack: SlackContext, formPress: FormPress): AnswerForm {
  const show = async (view: ModalView): Promise<boolean> => (await placeView(slack, formPress, view)) !== null;
  // An open form covers the channel, and only a submission can close it.
  return formPress.place.kind === "open-form" ? { show, dismiss: () => show(takenView()) } : { ...noForm, show };
}

async function showProgress(slack: SlackContext, formPress: FormPress): Promise<AnswerForm> {
  const viewId = await placeView(slack, formPress, inProgressView());
  return viewId === null ? noForm : formInProgress(slack, viewId);
}

/** Returns the id of the form that shows the view, or null. */
async function placeView(slack: SlackContext, { press, place }: FormPress, view: ModalView): Promise<string | null> {
  if (place.kind === "new-form") return openView(slack, view, press.trigger);
  // The view replaces the open form, because Slack stacks only three with `views.push`.
  return (await replaceView(slack, place.viewId, view)) ? place.viewId : null;
}
