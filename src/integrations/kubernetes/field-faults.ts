// What the API server says about single fields, in a sentence each: without the objects that it quotes, the cause first.
import { listAt, textAt } from "../../core/json/json.ts";
import type { FieldFault } from "../../core/refusal.ts";
import { visible } from "../../core/text/visible.ts";
import type { Answer } from "./answer.ts";

const mostFaults = 10;
const maxSentence = 200;
const maxValue = 60;

/** Of validation (422) and of an apply whose fields fit no schema (500); none of anything else. */
export function fieldFaults({ body }: Pick<Answer, "body">): readonly FieldFault[] {
  const causes = listAt(body, "details", "causes")
    .filter((cause) => textAt(cause, "reason") !== "FieldManagerConflict" && textAt(cause, "field") !== "")
    .map((cause) => faultOf(textAt(cause, "field"), textAt(cause, "message")));
  const found = causes.length > 0 ? causes : schemaFaults(textAt(body, "message"));
  // What can't be changed is checked against its own rules as well, which says nothing to whoever changed it.
  const fixed = found.filter(({ says }) => says === cannotChange);
  const told = found.filter((one) => fixed.every(({ field }) => one.field === field || !one.field.startsWith(field)));
  return told.slice(0, mostFaults);
}

const cannotChange = "can't be changed once the object exists";
const unchangeable =
  /immutable|(may|can) ?not (be )?(change|unset|update)|(updates?|changes?) .*(forbidden|may not|not allowed)/i;

function faultOf(field: string, message: string): FieldFault {
  if (unchangeable.test(message)) return { field, says: cannotChange };
  const [, kind = "", value = "", rest = ""] =
    /^(\w+ value|Forbidden|Not found|Too \w+)(?:: (.*?))?(?:: (.*))?$/s.exec(message) ?? [];
  const detail = visible(rest === "" ? value : rest).slice(0, maxSentence);
  if (kind === "Required value") return { field, says: detail === "" ? "is needed" : `is needed: ${detail}` };
  if (kind !== "Invalid value" || rest === "")
    return { field, says: `is refused: ${visible(message).slice(0, maxSentence)}` };
  return { field, says: value.length > maxValue ? `is refused: ${detail}` : `can't be ${visible(value)}: ${detail}` };
}

/** `failed to create typed patch object (…): errors:`, and a line each; a single one stands in the same line. */
function schemaFaults(message: string): readonly FieldFault[] {
  const listed = /^failed to create typed patch object \(.*?\): (?:errors:\n)?(.*)$/s.exec(message)?.[1] ?? "";
  return listed.split("\n").flatMap((line) => {
    const [, field = "", says = ""] = /^\s*(\.\S+): (.*)$/.exec(line) ?? [];
    return field === "" ? [] : [{ field, says: schemaWords(says) }];
  });
}

/** The value itself is not told: it may be a password that lacks its quotes. */
function schemaWords(says: string): string {
  if (says === "field not declared in schema") return "is not a field of this kind";
  const [, wanted = "", got = ""] = /^expected (.*), got (.*)$/.exec(says) ?? [];
  if (wanted === "") return visible(says).slice(0, maxSentence);
  // Go's own writing of a value that is no text.
  const value = /^&value\.\w+\{Value:(.*)\}$/.exec(got)?.[1] ?? got;
  const is = /^(string|number|boolean|map|list)$/.test(value)
    ? value
    : /^(true|false)$/.test(value)
      ? "true or false"
      : /^-?[\d.]/.test(value)
        ? "a number"
        : "what stands there";
  return `must be ${wanted}, not ${is}`;
}
