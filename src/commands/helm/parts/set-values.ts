// Reads `--set a.b=1,c=text` as Helm does, without its lists and escapes.
import { type Json, type JsonObject, mapAt } from "../../../core/json.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { isSecretName } from "../../../core/secret-names.ts";
import { redact } from "../../../core/secrets.ts";
import { mergedValues } from "../../../kubernetes/helm-values.ts";

export const setExample = "Write it like this: `/ops helm upgrade RELEASE --set image.tag=v2,replicas=3 -n NAMESPACE`";
const longest = 500;

export function readSet(text: string): { readonly text: string; readonly values: JsonObject } | Refusal {
  if (text.length > longest) return refuse("over-limit", `--set has more than ${longest} characters.`, setExample);
  let values: JsonObject = {};
  for (const [index, pair] of text.split(",").entries()) {
    const [, path, typed = ""] = /^([\w-]+(?:\.[\w-]+)*)=([^{}\\]*)$/.exec(pair) ?? [];
    // The text is not repeated: it may be a credential.
    if (path === undefined)
      return refuse(
        "bad-argument",
        `Part ${index + 1} of --set is not KEY=VALUE. Lists and escapes are not supported.`,
        setExample,
      );
    const keys = path.split(".");
    const value = scalarOf(typed);
    if (redact(typed) !== typed || (keys.some(isSecretName) && value !== null && typeof value !== "boolean"))
      return refuse(
        "contains-credential",
        `The value of ${path} may be a credential, and the card would show it.`,
        "Set it outside Slack. If it is a real credential, replace it.",
      );
    values = mergedValues(values, mapAt(keys.reduceRight<Json>((inner, key) => ({ [key]: inner }), value)));
  }
  return { text, values };
}

/** Source: helm pkg/strvals typedVal. `1.10` and `007` stay text. */
function scalarOf(text: string): Json {
  const word = text.toLowerCase();
  if (word === "true" || word === "false") return word === "true";
  if (word === "null") return null;
  return /^(0|-?[1-9]\d{0,14})$/.test(text) ? Number(text) : text;
}
