// Renders one page of a form's body, with the buttons that turn it.
import type { Button, KnownBlock } from "@slack/types";
import { type Message, message } from "../../../core/messages/message.ts";
import { sanitizeMessage } from "../sanitize.ts";
import { actionId } from "./controls.ts";
import { fit } from "./fit.ts";
import { limits } from "./limits.ts";
import { plainTextObject, viewBudget } from "./views.ts";

export const previousPage = "previous-page";
/** “next-page” is the button of a list. */
export const nextPage = "next-form-page";

/** All that Slack takes, but for the controls and the fields. */
const pageBudget = { ...viewBudget, blocks: limits.blocksPerView - 10, bytes: limits.viewBytes - 20_000 };

interface FormPage {
  readonly blocks: readonly KnownBlock[];
  readonly isLast: boolean;
  readonly isWhole: boolean;
}

/** Pages count from 0. `forward` says what leads to the next one: a button of its own, or submitting the form. */
export function formPage(body: Message, wanted: number, forward: "button" | "submit" = "button"): FormPage {
  const pages = [body.parts, ...(body.pages ?? [])];
  const page = Math.min(wanted, pages.length - 1);
  const fitted = fit(sanitizeMessage(message(body.summary, pages[page] ?? [])), pageBudget);
  const [isLast, isWhole] = [page === pages.length - 1, fitted.whole && fitted.attachments.length === 0];
  if (pages.length === 1) return { blocks: fitted.blocks, isLast, isWhole };
  const note = forward === "submit" ? "You approve on the last page." : "Your decision covers all pages.";
  const elements = [
    ...(page === 0 ? [] : [formButton(previousPage, "Previous page")]),
    ...(isLast || forward === "submit" ? [] : [formButton(nextPage, "Next page")]),
  ];
  const controls: readonly KnownBlock[] = elements.length === 0 ? [] : [{ type: "actions", elements }];
  const position = `${page + 1} of ${pages.length}`;
  // An updated form may stay scrolled, so a button at the end would skip the start of the next page.
  const end = `End of page ${position}.${isLast || forward === "submit" ? "" : " “Next page” is at the top."}`;
  return {
    blocks: [smallPrint(`Page ${position}. ${note}`), ...controls, ...fitted.blocks, smallPrint(end)],
    isLast,
    isWhole,
  };
}

const smallPrint = (text: string): KnownBlock => ({
  type: "context",
  elements: [plainTextObject(text, limits.textChars)],
});

export const formButton = (action: string, label: string): Button => ({
  type: "button",
  action_id: actionId(action, 0, 0),
  text: plainTextObject(label, limits.buttonText),
});
