// Takes the value of one key from an attached file, or from the form that asks for one.

import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { AttachedValue } from "../../../core/verbs/action.ts";
import type { TypedArgs } from "../../../core/verbs/context.ts";
import { checkKeyValues, formatKeyValues, type KeyValue, splitKeyValues } from "../../../core/verbs/key-values.ts";
import { checkVisible } from "../../../core/verbs/value-checks.ts";
import { checkKey } from "./keys.ts";

/** A key without a value says the same as `--from-file KEY`. */
const findFileKey = ({ fromFile, data = "" }: TypedArgs): string | undefined =>
  fromFile ?? /^[\w.-]*[\w.]$/.exec(data)?.[0];

/** The parser has refused any other text that can't be read. */
function listPairs({ data = "" }: TypedArgs): readonly KeyValue[] {
  const pairs = splitKeyValues(data);
  return isRefusal(pairs) ? [] : pairs;
}

/** With its escapes, a longer command may not fit a button. */
const maxRepeatedLength = 1_000;

export const attachedFile: AttachedValue = {
  form(typed) {
    const fromFile = findFileKey(typed);
    // A stored command has the file's text among its pairs.
    if (fromFile === undefined || checkKey(fromFile) !== null || listPairs(typed).some(({ key }) => key === fromFile))
      return null;
    const hint = "The whole value. Paste it, or upload a file below";
    const field = { name: "value", label: fromFile, hint, optional: true, choices: [], initial: "" };
    const intro = "First you see the changed lines. Nothing changes before it is approved.";
    return { title: "Set a value", intro, fields: [{ ...field, kind: "manifest" }] };
  },
  insert(typed, text): TypedArgs | Refusal {
    const pairs = listPairs(typed);
    // `KEY=` before a file or a code block names its key as `--from-file KEY` does.
    const [empty, otherEmpty] = pairs.filter(({ value }) => value === "");
    const key = findFileKey(typed) ?? (otherEmpty === undefined ? empty?.key : undefined);
    if (key === undefined)
      return refuse(
        "bad-argument",
        "The command does not say which key gets the attachment.",
        "Add --from-file KEY. For one key from each KEY=VALUE line, add --from-env-file FILE.",
      );
    const value = withLineEnds(text, undefined);
    if (value.trim() === "")
      return refuse("bad-argument", "The attachment is empty.", `For an empty value, type ${key}= without a file.`);
    const all = [...pairs.filter((pair) => pair.key !== key || pair.value !== ""), { key, value }];
    const mistake = checkKey(key) ?? checkKeyValues(all) ?? checkVisible(key, value);
    return mistake ?? { ...typed, fromFile: key, data: formatKeyValues(all) };
  },
  withoutText(typed) {
    const { data = "", ...others } = typed;
    if (typed.fromFile === undefined || data.length <= maxRepeatedLength) return typed;
    const kept = listPairs(typed).filter(({ key }) => key !== typed.fromFile);
    return kept.length === 0 ? others : { ...others, data: formatKeyValues(kept) };
  },
};

/** Editors and Slack's forms add and drop these unasked, so a file gets the line ends of the value that it replaces. */
export function withLineEnds(text: string, old: string | undefined): string {
  const plain = text.replace(/^\uFEFF/, "").replaceAll(/\r\n?/g, "\n");
  if (old === undefined || old === "") return plain;
  const body = old.endsWith("\n") ? (plain.endsWith("\n") ? plain : `${plain}\n`) : plain.replace(/\n$/, "");
  const whole = old.startsWith("\uFEFF") ? `\uFEFF${body}` : body;
  return old.includes("\r\n") && !/(?<!\r)\n/.test(old) ? whole.replaceAll("\n", "\r\n") : whole;
}
