// Turns the API server's field errors into one short sentence each, without the objects that it quotes.
import { listAt, textAt } from "../../core/json/json.ts";
import type { FieldFault } from "../../core/refusal-details.ts";
import { visible } from "../../core/text/visible.ts";
import type { Answer } from "./answer.ts";

const maxFaults = 10;
const maxSentence = 200;
const maxValue = 60;

/** Reads validation errors (422), and the schema errors of an apply (500) or a creation (400). Other answers give an empty list. */
export function fieldFaults({ body }: Pick<Answer, "body">): readonly FieldFault[] {
  const causes = listAt(body, "details", "causes")
    .filter((cause) => textAt(cause, "reason") !== "FieldManagerConflict" && textAt(cause, "field") !== "")
    .map((cause) => toFieldFault(textAt(cause, "field"), textAt(cause, "message")));
  const message = textAt(body, "message");
  const found = causes.length > 0 ? causes : [...schemaFaults(message), ...decodingFaults(message)];
  // The server also validates an immutable field against its other rules. Those errors don't help, so they are dropped.
  const immutable = found.filter(({ kind }) => kind === "immutable");
  const relevant = found.filter((fault) =>
    immutable.every(({ field }) => fault.field === field || !fault.field.startsWith(field)),
  );
  return relevant.slice(0, maxFaults);
}

/** Where a patched object does not fit its schema, the server quotes all of it. */
export const withoutPatched = (message: string): string =>
  message.replace(/(?<=Invalid value: )"(?:\{|map\[)[^"\\]*(?:\\.[^"\\]*)*"?/gs, "…");

const cannotChange = "can't be changed once the object exists";
const unchangeable =
  /immutable|(may|can) ?not (be )?(change|unset|update)|(updates?|changes?) .*(forbidden|may not|not allowed)/i;

function toFieldFault(field: string, message: string): FieldFault {
  if (field === "patch") {
    const reason = withoutPatched(message).replace(/^Invalid value: …: /, "");
    return { field, says: `is refused: ${visible(reason).slice(0, maxSentence)}` };
  }
  if (unchangeable.test(message)) return { field, says: cannotChange, kind: "immutable" };
  const [, kind = "", value = "", rest = ""] =
    /^(\w+ value|Forbidden|Not found|Too \w+)(?:: (.*?))?(?:: (.*))?$/s.exec(message) ?? [];
  const detail = visible(rest === "" ? value : rest).slice(0, maxSentence);
  if (kind === "Required value")
    return { field, says: detail === "" ? "is needed" : `is needed: ${detail}`, kind: "required" };
  if (kind !== "Invalid value" || rest === "")
    return { field, says: `is refused: ${visible(message).slice(0, maxSentence)}` };
  return { field, says: value.length > maxValue ? `is refused: ${detail}` : `can't be ${visible(value)}: ${detail}` };
}

/** Parses `failed to create typed patch object (…): errors:` with one line per error. A single error is on the same line. */
function schemaFaults(message: string): readonly FieldFault[] {
  const listed = /^failed to create typed patch object \(.*?\): (?:errors:\n)?(.*)$/s.exec(message)?.[1] ?? "";
  return listed.split("\n").flatMap((line) => {
    const [, field = "", text = ""] = /^\s*(\.\S+): (.*)$/.exec(line) ?? [];
    return field === "" ? [] : [{ field, says: formatSchemaError(text) }];
  });
}

/** Parses `… cannot be handled as a ConfigMap: …`. The path of a wrong type has no indexes. */
function decodingFaults(message: string): readonly FieldFault[] {
  const listed = /^\w+ in version "\w+" cannot be handled as a \w+: (.*)$/s.exec(message)?.[1] ?? "";
  const unknown = [...listed.matchAll(/unknown field "([^"]+)"/g)].map(([, field = ""]) => ({
    field: `.${visible(field)}`,
    says: notAField,
  }));
  const [, got, field, wanted] =
    /cannot unmarshal (\w+) into Go struct field \w*(\S+) of type (\S+)/.exec(listed) ?? [];
  return field === undefined ? unknown : [{ field, says: `must be of type ${wanted}, not ${got}` }];
}

const notAField = "is not a field of this kind";

/** Never shows the value: it may be a password that lacks its quotes. */
function formatSchemaError(message: string): string {
  if (message === "field not declared in schema") return notAField;
  const [, expected = "", got = ""] = /^expected (.*), got (.*)$/.exec(message) ?? [];
  if (expected === "") return visible(message).slice(0, maxSentence);
  // This is Go's notation for a value that is not a string.
  const value = /^&value\.\w+\{Value:(.*)\}$/.exec(got)?.[1] ?? got;
  const actual = /^(string|number|boolean|map|list)$/.test(value)
    ? value
    : /^(true|false)$/.test(value)
      ? "true or false"
      : /^-?[\d.]/.test(value)
        ? "a number"
        : "what stands there";
  return `must be ${expected}, not ${actual}`;
}
