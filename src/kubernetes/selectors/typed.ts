// Reads label and field selectors. The API server compares them with the stored values, so none may name a hidden one.

import { at, type Json, type JsonObject, mapAt, textAt } from "../../core/json/json.ts";
import { readSelector } from "../../core/kube/label-selector.ts";
import type { Selectors } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse, withWrongValue } from "../../core/refusal.ts";
import { maskFields } from "../../core/secrets/secret-fields.ts";
import { type ArgsOf, parsedListFlag } from "../../core/verbs/params.ts";
import { createRedactor, hiddenMark } from "../print/redact.ts";

export const selectorParams = {
  selector: parsedListFlag({ usage: "SELECTOR", summary: "labels, as app=checkout,tier!=cache" }, (text) => {
    const valid = readSelector(text);
    return isRefusal(valid) ? valid : (checkNotHidden(labelComparisons(text)) ?? text);
  }),
  fieldSelector: parsedListFlag({ usage: "FIELDS", summary: "fields, as status.phase!=Running" }, readFieldSelector),
};

type SelectorArgs = ArgsOf<typeof selectorParams>;

export const toSelectors = ({ selector, fieldSelector }: SelectorArgs): Selectors => ({
  ...(selector === undefined ? {} : { labelSelector: selector }),
  ...(fieldSelector === undefined ? {} : { fieldSelector }),
});

export function formatSelectors(args: SelectorArgs): string {
  const text = Object.values(toSelectors(args)).join(" and ");
  return text && ` with ${text}`;
}

interface Comparison {
  readonly keys: readonly string[];
  readonly value: string;
}

function readFieldSelector(typed: string): string | Refusal {
  const text = typed.replaceAll(/=(["'])([^"']*)\1/g, "=$2").replaceAll("\\!", "!");
  if (text.split(",").every((part) => /^[\w.-]{1,200}(?:!=|==?)[^=\\]*$/.test(part)))
    return checkNotHidden(fieldComparisons(text)) ?? text;
  return withWrongValue(
    typed,
    refuse(
      "bad-value",
      `“${typed}” is not a field selector.`,
      "Write it like status.phase!=Running,spec.nodeName=node-1.",
    ),
  );
}

const fieldComparisons = (text: string): readonly Comparison[] =>
  [...text.matchAll(/([\w.-]+)[!=]+([^,]*)/g)].map(([, field = "", value = ""]) => ({ keys: field.split("."), value }));

/** `<` and `>` could find a long number by halving, so they count as a comparison with one. */
const longNumber = "7294018365729401836";

function labelComparisons(text: string): readonly Comparison[] {
  return [...text.matchAll(/([\w./-]+)(?:\s*[!=][\s=]*([\w.-]*)|\s+(?:not)?in\s*\(([^)]*)|\s*[<>])/g)].flatMap(
    ([, key = "", one, list]) =>
      (one ?? list ?? longNumber)
        .split(",")
        .map((value) => ({ keys: ["metadata", "labels", key], value: value.trim() })),
  );
}

/** Such as Spark's application id. It may be hidden for its random look, but nobody can guess it. */
const generatedId = /^(?:[a-z]+-)*[0-9a-f]{32}$/;

/** Labels such as `token=enabled` are hidden for their key alone. */
const switchWord = /^(?:true|false|yes|no|on|off|(?:en|dis)abled|(?:in)?active|required|none)$/i;

/** Whether the value would be hidden in that field of an otherwise empty object. */
function isHiddenAlone({ keys, value }: Comparison): boolean {
  const object = mapAt(keys.reduceRight<Json>((inner, key) => ({ [key]: inner }), value));
  if (generatedId.test(value))
    return (
      at(
        maskFields(object, () => hiddenMark),
        ...keys,
      ) !== value
    );
  return at(createRedactor().object(object), ...keys) !== value;
}

/** It depends only on what was typed. A value that passes is a generated id or a switch, or equals no hidden one. */
function checkNotHidden(comparisons: readonly Comparison[]): Refusal | null {
  const hidden = comparisons.find((one) => !switchWord.test(one.value) && isHiddenAlone(one));
  if (hidden === undefined) return null;
  return refuse(
    "bad-value",
    `The bot hides such a value of “${hidden.keys.at(-1)}”, so a selector can't compare it.`,
    "Select by another label or field, or by name.",
  );
}

/**
 * Returns a test for an object whose compared value is hidden for what else it holds, such as a label that repeats a
 * Secret's value. It must be left out, whatever the server found. null if the selectors compare nothing.
 */
export function probeTest(args: SelectorArgs): ((object: JsonObject) => boolean) | null {
  const compared = [...labelComparisons(args.selector ?? ""), ...fieldComparisons(args.fieldSelector ?? "")];
  if (compared.length === 0) return null;
  return (object) => compared.some(({ keys }) => textAt(object, ...keys).includes(hiddenMark));
}
