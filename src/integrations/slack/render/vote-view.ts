// Renders the Slack form for approving or denying a request.
// If Slack refuses files, only its last page takes the vote.

import type { Button, InputBlock, KnownBlock, ModalView } from "@slack/types";
import type { Part } from "../../../core/messages/message.ts";
import type { VoteForm } from "../../../core/ports/surface.ts";
import { sanitizeText } from "../sanitize.ts";
import { formButton, formPage } from "./form-pages.ts";
import { limits } from "./limits.ts";
import { type VoteMemo, writeMemo } from "./memo.ts";
import { blockIds, callbacks, plainTextObject } from "./views.ts";

export const showDetails = "show-details";
export const denyInstead = "deny-instead";

/** Shows the stored request. Every page has the field for the reason, so Slack keeps what was typed in it. */
export function voteView(form: VoteForm, memo: VoteMemo, details: "folded" | "open" = "folded"): ModalView {
  const verb = form.choice === "approve" ? "Approve" : "Deny";
  const { body, votesOnLastPage = false } = form;
  const { page = 0 } = memo;
  const folded = details === "open" || page > 0 ? [] : body.parts.filter(({ kind }) => kind === "details");
  const parts = body.parts.filter((part) => !folded.includes(part));
  const shown = formPage({ ...body, parts }, page, votesOnLastPage ? "submit" : "button");
  const blocks = [...shown.blocks, ...actionBlocks(form, folded)];
  const view = {
    type: "modal",
    callback_id: callbacks.vote,
    private_metadata: writeMemo(memo),
    title: plainTextObject(`${verb} ${form.request}`, limits.viewTitle),
    close: plainTextObject("Close", limits.viewButton),
  } as const;
  // A body that could not be shown whole is not approved: without a submit button there is no vote.
  if (form.choice === "approve" && !shown.isWhole) return { ...view, blocks };
  if (shown.isLast || !votesOnLastPage)
    return { ...view, submit: plainTextObject(verb, limits.viewButton), blocks: [...blocks, reasonBlock(form)] };
  return {
    ...view,
    callback_id: callbacks.votePage,
    // Without the token, no earlier page can be made into a vote.
    private_metadata: writeMemo({ ...memo, token: "" }),
    submit: plainTextObject("Next page", limits.viewButton),
    blocks: [...blocks, { ...reasonBlock(form), optional: true }],
  };
}

/**
 * Each button renders the form again: with its details, since Slack takes no `container` in a modal, or as the form
 * that denies, since a modal has only one submit button.
 */
function actionBlocks({ choice }: VoteForm, folded: readonly Part[]): readonly KnownBlock[] {
  const titles = folded.flatMap((part) => (part.kind === "details" ? [part.title] : []));
  const elements: Button[] = [
    ...(titles.length === 0 ? [] : [formButton(showDetails, titles.join(". "))]),
    ...(choice === "approve" ? [{ ...formButton(denyInstead, "Deny"), style: "danger" } as const] : []),
  ];
  return elements.length === 0 ? [] : [{ type: "actions", elements }];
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
