// Lays out keys and values as the texts of a form's fields, and finds what a person changed in them.

import type { FormValues } from "../../../core/ports/surface.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { visibleLines } from "../../../core/text/visible.ts";
import type { KeyValue } from "../../../core/verbs/key-values.ts";
import type { PresentEntry } from "../../../core/verbs/present-values.ts";
import { checkVisible } from "../../../core/verbs/value-checks.ts";

/** A text field in Slack holds 3,000 characters. The list leaves room for new lines. */
export const maxFieldChars = 3_000;
const maxListChars = 2_400;
const maxLineValueChars = 200;
/** The form's state has 3,000 characters, and names each field. */
const maxOwnFields = 8;
const maxOwnFieldKeyChars = 80;

interface Entry {
  readonly key: string;
  readonly value: string;
}

export interface Layout {
  /** One field lists these, a KEY=VALUE on each line. */
  readonly lines: readonly Entry[];
  /** Each of these has a field of its own. */
  readonly long: readonly Entry[];
  /** The keys that are not shown, each with the reason. */
  readonly omitted: readonly string[];
}

export const withUnixLines = (text: string): string => text.replaceAll("\r\n", "\n");

/** Whether a field would not give the value back as it is. Slack may return an emoji as its :name:. */
function isAlteredByField(value: string): boolean {
  const hasMixedLineEnds = value.includes("\r\n") && /(?<!\r)\n/.test(value);
  const text = withUnixLines(value);
  return hasMixedLineEnds || visibleLines(text) !== text || /\p{Emoji_Presentation}/u.test(text);
}

export const fitsField = (text: string): boolean => text.length <= maxFieldChars && !isAlteredByField(text);

export const fitsOnLine = (value: string): boolean => value === value.trim() && !value.includes("\n");

export function layOut(entries: readonly PresentEntry[]): Layout {
  const [lines, long, omitted]: [Entry[], Entry[], string[]] = [[], [], []];
  let listChars = 0;
  for (const { key, value, source = "not text", isLong } of entries) {
    if (value === null) omitted.push(`${key} (${source})`);
    else if (value.length > maxFieldChars) omitted.push(`${key} (too long)`);
    else if (isAlteredByField(value) || !/^[\w.][\w.-]*$/.test(key)) omitted.push(`${key} (special characters)`);
    else if (isLong || value.length > maxLineValueChars || !fitsOnLine(value)) {
      if (long.length < maxOwnFields && key.length <= maxOwnFieldKeyChars) long.push({ key, value });
      else omitted.push(`${key} (no room)`);
    } else if (listChars + key.length + value.length > maxListChars) omitted.push(`${key} (no room)`);
    else {
      lines.push({ key, value });
      listChars += `${key}=${value}\n`.length;
    }
  }
  return { lines, long, omitted };
}

export const ownFieldName = (param: string, key: string): string => `${param}:${key}`;

export const formatLines = (pairs: readonly KeyValue[]): string =>
  pairs.map(({ key, value }) => (value === null ? `${key}-` : `${key}=${value}`)).join("\n");

/** A line that was deleted changes nothing, so that nobody removes every key by typing over the list. */
export function findChanges(layout: Layout, param: string, submitted: FormValues): readonly KeyValue[] | Refusal {
  const unchanged = new Set(formatLines(layout.lines).split("\n"));
  const lines = (submitted[param] ?? "").split(/\r\n?|\n/).map((line) => line.trim());
  const changes: KeyValue[] = [];
  for (const [index, line] of lines.entries()) {
    if (line === "" || unchanged.has(line)) continue;
    const [, key, value = null] = /^([\w.][\w.-]*?)(?:-|=(.*))$/s.exec(line) ?? [];
    // The line is not repeated, since it may be a secret.
    if (key === undefined)
      return refuse("bad-argument", `Line ${index + 1} is neither KEY=VALUE nor KEY-.`, "Put no space before the =.");
    const before = layout.lines.find((entry) => entry.key === key)?.value ?? "";
    if (secondPair.test(value ?? "") && !secondPair.test(before))
      return refuse(
        "bad-argument",
        `Line ${index + 1} seems to hold more than one key.`,
        "Give each a line of its own. If it is one value, type the command with that value in quotes.",
      );
    changes.push({ key, value });
  }
  const rewritten = layout.long.flatMap(({ key, value }) => {
    const typed = submitted[ownFieldName(param, key)] ?? "";
    const isSame = withUnixLines(typed).trim() === withUnixLines(value).trim();
    return isSame || typed.trim() === "" ? [] : [{ key, value: withSameEnds(typed, value) }];
  });
  const all = [...changes, ...rewritten];
  return all.map(({ key, value }) => checkVisible(key, value ?? "")).find(isRefusal) ?? all;
}

const secondPair = /\s[A-Z][A-Z\d_]+(?:=|-$)/;

/** A field has only Unix line ends, and may lose the white space around its text. */
function withSameEnds(typed: string, before: string): string {
  const [text, old] = [withUnixLines(typed), withUnixLines(before)];
  const start = text === text.trimStart() ? old.slice(0, old.length - old.trimStart().length) : "";
  const end = text === text.trimEnd() ? old.slice(old.trimEnd().length) : "";
  const whole = old.trim() === "" ? text : `${start}${text}${end}`;
  return before.includes("\r\n") ? whole.replaceAll("\n", "\r\n") : whole;
}
