// Removes secret values from the refusal for an unreadable manifest.

import { pathText } from "../../core/json/path-text.ts";
import { detailOf, type Refusal, withHint } from "../../core/refusal.ts";
import { withoutFileSecrets } from "../../core/secrets/secrets.ts";
import { formatLocation, type Path } from "./errors.ts";

/** Matches any case and suffix: a mistyped Secret has values, too. */
const secretMarker = /\bkind["']?\s*:\s*["']?secret|\bstringData\b/i;
const hasData = /\bdata["']?\s*:/i;
/** The `data` of these kinds is not secret. */
const configMapKind = /\bkind["']?\s*:\s*["']?ConfigMap\b/;
/** Whether the path leads into a Secret's values, also within a List. */
function isInData([first, ...rest]: Path): boolean {
  if (first === "items" && typeof rest[0] === "number") return isInData(rest.slice(1));
  return /^(?:data|stringData)[.[]/i.test(pathText([first ?? "", ...rest]));
}

export function withoutValues(text: string, refusal: Refusal): Refusal {
  const redacted = withoutSecretData(text, refusal);
  const [message, hint] = [withoutFileSecrets(text, redacted.message), withoutFileSecrets(text, redacted.hint)];
  return message === redacted.message && hint === redacted.hint ? redacted : withHint(hint, { ...redacted, message });
}

/** Returns the refusal unchanged if the text can't hold a Secret. */
function withoutSecretData(text: string, refusal: Refusal): Refusal {
  const { line = 1, valuePath: path = [] } = detailOf(refusal, "position") ?? {};
  const document = documentAt(text, line);
  const isSecret = secretMarker.test(text);
  if (!isSecret && (!hasData.test(document) || configMapKind.test(document))) return refusal;
  if (isInData(path))
    return withHint("Put it into single quotes and send it again.", {
      ...refusal,
      message: `${formatLocation({ line, path })} ${isSecret ? "is" : "may be"} a value of a Secret that cannot be taken as it stands: readers may take it for a number, a tag or an alias.`,
    });
  const words = valueWords(document);
  return withHint(hide(refusal.hint, words), { ...refusal, message: hide(refusal.message, words) });
}

/** Returns the document that holds the line, from one `---` to the next. */
function documentAt(text: string, line: number): string {
  const lines = text.split("\n");
  const start = lines.slice(0, line).findLastIndex((row) => row.startsWith("---")) + 1;
  const end = lines.findIndex((row, index) => index >= Math.max(start, line) && row.startsWith("---"));
  return lines.slice(start, end === -1 ? undefined : end).join("\n");
}

const separators = /[\s"'“”{},[\]]+/;
const trimPunctuation = (word: string): string => word.replace(/[.:;]+$/, "");

/** The words in value position. A password that begins with `!` is a YAML tag, and errors quote it as one. */
function valueWords(document: string): ReadonlySet<string> {
  const values = document
    .split("\n")
    .map((line) =>
      line.replace(/^.*\b(?:data|stringData)["']?\s*:/i, "").replace(/^[\s{"'-]*[\w.-]+(?:["']\s*:|\s*:(?=\s|$))/, ""),
    );
  const words = values.flatMap((value) => value.split(separators)).map(trimPunctuation);
  return new Set(words.filter((word) => word.length > 2));
}

/** Hides these words inside quotes. Outside of quotes, a plain lower-case word belongs to the message. */
function hide(text: string, words: ReadonlySet<string>): string {
  const hideWord = (word: string): string =>
    words.has(trimPunctuation(word)) ? word.replace(trimPunctuation(word), "***") : word;
  return text.replace(/“[^”]*”|"[^"]*"|(?<!\bline )[^\s"“”]+/gi, (part) =>
    /^[a-z]+\W?$/.test(part) ? part : part.replace(/[^\s"'“”{},[\]]+/g, hideWord),
  );
}
