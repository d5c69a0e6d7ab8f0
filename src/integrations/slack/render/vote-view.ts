// Renders the Slack form for approving or denying a request.
// If Slack refuses files, the form holds the whole diff, and only its last page takes the vote.
import type { Button, InputBlock, KnownBlock, ModalView } from "@slack/types";
import type { Part } from "../../../core/messages/message.ts";
import type { VoteForm } from "../../../core/ports/surface.ts";
import { sanitizeMessage, sanitizeText } from "../sanitize.ts";
import { actionId } from "./controls.ts";
import { filePages } from "./file-pages.ts";
import { fit } from "./fit.ts";
import { limits } from "./limits.ts";
import { type VoteMemo, writeMemo } from "./memo.ts";
import { blockIds, callbacks, plainTextObject, viewBudget } from "./views.ts";

export const previousPage = "previous-page";
export const showDetails = "show-details";
export const denyInstead = "deny-instead";

/** Shows the stored request. Submitting the last page is the vote; submitting another one turns the page. */
export function voteView(form: VoteForm, memo: VoteMemo, details: "folded" | "open" = "folded"): ModalView {
  const verb = form.choice === "approve" ? "Approve" : "Deny";
  const body = sanitizeMessage(form.body);
  // Pages are counted with everything open, so that they never shift.
  const folded =
    details === "open" || form.showsFiles === true ? [] : body.parts.filter(({ kind }) => kind === "details");
  const fitted = fit(
    { ...body, parts: body.parts.filter((part) => !folded.includes(part)) },
    form.showsFiles === true ? { ...viewBudget, files: "form" } : viewBudget,
  );
  const view = {
    type: "modal",
    callback_id: callbacks.vote,
    private_metadata: writeMemo(memo),
    title: plainTextObject(`${verb} ${form.request}`, limits.viewTitle),
    close: plainTextObject("Close", limits.viewButton),
  } as const;
  // A body that could not be shown whole is not approved: without a submit button there is no vote.
  if (form.choice === "approve" && !fitted.whole)
    return { ...view, blocks: [...fitted.blocks, ...actionBlocks(form, [])] };
  const pages = form.showsFiles === true ? filePages(fitted.blocks, fitted.attachments) : [fitted.blocks];
  const page = Math.min(memo.page ?? 0, pages.length - 1);
  const blocks = [...(pages[page] ?? []), ...actionBlocks(form, folded), ...pageBlocks(page, pages.length)];
  if (page === pages.length - 1)
    return { ...view, submit: plainTextObject(verb, limits.viewButton), blocks: [...blocks, reasonBlock(form)] };
  return {
    ...view,
    callback_id: callbacks.votePage,
    // Without the token, no earlier page can be made into a vote.
    private_metadata: writeMemo({ ...memo, token: "" }),
    submit: plainTextObject("Next page", limits.viewButton),
    blocks,
  };
}

/**
 * Each button renders the form again: with its details, since Slack takes no `container` in a modal, or as the form
 * that denies, since a modal has only one submit button.
 */
function actionBlocks({ choice }: VoteForm, folded: readonly Part[]): readonly KnownBlock[] {
  const titles = folded.flatMap((part) => (part.kind === "details" ? [part.title] : []));
  const button = (action: string, label: string): Button => ({
    type: "button",
    action_id: actionId(action, 0, 0),
    text: plainTextObject(label, limits.buttonText),
  });
  const elements: Button[] = [
    ...(titles.length === 0 ? [] : [button(showDetails, titles.join(". "))]),
    ...(choice === "approve" ? [{ ...button(denyInstead, "Deny"), style: "danger" } as const] : []),
  ];
  return elements.length === 0 ? [] : [{ type: "actions", elements }];
}

function pageBlocks(page: number, count: number): readonly KnownBlock[] {
  if (count === 1) return [];
  const next = page === count - 1 ? "This is the end of the diff." : "The diff goes on. You approve on the last page.";
  const pageNumberBlock: KnownBlock = {
    type: "context",
    elements: [plainTextObject(`Page ${page + 1} of ${count}. ${next}`, limits.textChars)],
  };
  if (page === 0) return [pageNumberBlock];
  const text = plainTextObject("Previous page", limits.buttonText);
  return [
    pageNumberBlock,
    { type: "actions", elements: [{ type: "button", action_id: actionId(previousPage, 0, 0), text }] },
  ];
}

function reasonBlock(form: VoteForm): InputBlock {
  return {
    type: "input",
    block_id: blockIds.reason,
    optional: form.reason === "optional",
    label: plainTextObject("Reason", limits.inputLabel),
    ...(form.reasonHint === "" || form.reason === "optional"
      ? {}
      : { hint: plainTextObject(sanitizeText(form.reasonHint), limits.inputLabel) }),
    element: {
      type: "plain_text_input",
      action_id: "text",
      multiline: form.reason !== "optional",
      max_length: limits.inputChars,
    },
  };
}
