// Renders buttons, fields and the forms around them. Whatever could change something is a form that posts.

import { parseRequestId } from "../../../../core/ids.ts";
import type { Button } from "../../../../core/messages/message.ts";
import { readCardValue } from "../../../../dispatch/vote/own-buttons.ts";
import { escapeHtml, hiddenFields } from "../../html.ts";
import { postPaths, requestPath, stillParam } from "../context.ts";
import { safeHtml } from "./text.ts";

interface PostForm {
  readonly path: string;
  readonly csrf: string;
  readonly hidden?: Readonly<Record<string, string>>;
  /** HTML, with the button. */
  readonly content: readonly string[];
}

export function postForm({ path, csrf, hidden = {}, content }: PostForm): string {
  return `<form method="post" action="${path}">${hiddenFields({ ...hidden, csrf })}${content.join("")}</form>`;
}

export function submitButton(label: string, style?: Button["style"]): string {
  return `<button${style === undefined ? "" : ` class="${style}"`}>${safeHtml(label)}</button>`;
}

export function linkButton(href: string, label: string, style?: Button["style"]): string {
  return `<a class="button ${style ?? ""}" href="${escapeHtml(href)}">${safeHtml(label)}</a>`;
}

export const buttonRowHtml = (buttons: readonly string[]): string =>
  buttons.length === 0 ? "" : `<div class="buttons">${buttons.join("")}</div>`;

/** A button that shows a request, or would open its form in Slack, is a link to its page. */
export function buttonHtml({ action, label, style, value }: Button, csrf: string): string {
  const id = readCardValue(value)?.id ?? parseRequestId(value);
  if (id !== null && (action === "open-approve" || action === "show-request"))
    return linkButton(requestPath(id), label, style);
  if (id !== null && action === "open-deny") return linkButton(`${requestPath(id)}?${stillParam}#deny`, label, style);

  return postForm({ path: postPaths.press, csrf, hidden: { action, value }, content: [submitButton(label, style)] });
}

export interface TextField {
  readonly name: string;
  readonly label: string;
  readonly hint?: string;
  readonly initial?: string;
  readonly isRequired?: boolean;
  /** Absent: one line. */
  readonly rows?: number | undefined;
}

/** A phone must not correct a name, nor send what is typed to a spelling service. */
const asTyped = 'autocapitalize="none" autocorrect="off" autocomplete="off" spellcheck="false"';

export function textField({ name, initial = "", isRequired, rows, ...words }: TextField, listId?: string): string {
  const attributes = `name="${escapeHtml(name)}" ${asTyped}${isRequired === true ? " required" : ""}`;
  // Browsers drop a line break right after the tag, so the text keeps one of its own.
  if (rows !== undefined)
    return labelled(words, `<textarea ${attributes} rows="${rows}">\n${escapeHtml(initial)}</textarea>`);

  const list = listId === undefined ? "" : ` list="${escapeHtml(listId)}"`;
  return labelled(words, `<input ${attributes} value="${escapeHtml(initial)}"${list}>`);
}

export function labelled({ label, hint = "" }: Pick<TextField, "label" | "hint">, control: string): string {
  return `<label>${safeHtml(label)}${hint === "" ? "" : `<small>${safeHtml(hint)}</small>`}${control}</label>`;
}

export function folded(title: string, content: string, state: "open" | "closed" = "closed"): string {
  return `<details${state === "open" ? " open" : ""}><summary>${safeHtml(title)}</summary>${content}</details>`;
}
