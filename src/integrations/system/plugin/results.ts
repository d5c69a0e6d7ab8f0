// Reads what a plugin's function returned: a refusal, or a value of the expected shape. Text is redacted.

import { examplePart, formatHint, type Hint, retypePart, usagePart, withFullStop } from "../../../core/hint.ts";
import { type Refusal, refuse, withWrongValue } from "../../../core/refusal.ts";
import { redactLog } from "../../../core/secrets/secrets.ts";
import { oneLine, typedLine } from "../../../core/text/one-line.ts";
import { visible, visibleLines } from "../../../core/text/visible.ts";
import { findCommands } from "../../../core/verbs/command-text.ts";
import * as is from "./shapes.ts";

/** A longer text is cut, since its length often depends on the server. */
export const line =
  (maxLength: number, toLine = oneLine): is.Shape<string> =>
  (value, path) =>
    visible(toLine(is.string()(value, path), maxLength)) || is.mustBe(path, "a string that is not empty");

/** A plan or an example repeats what a person types. */
export const commandLine = (maxLength: number): is.Shape<string> => line(maxLength, typedLine);

export const lines =
  (maxLength?: number): is.Shape<string> =>
  (value, path) =>
    visibleLines(redactLog(is.string(maxLength)(value, path)));

const refusalShape = is.object({
  kind: is.oneOf("refusal"),
  message: lines(10_000),
  hint: is.optional(lines(10_000)),
  // Other codes make the bot act, for example by starting a sign-in.
  code: is.optional(
    is.oneOf(
      "bad-argument",
      "no-such-target",
      "ambiguous-target",
      "already-so",
      "stale-object",
      "paused",
      "target-unreachable",
      "target-refuses",
    ),
  ),
});

export function readRefusal(returned: unknown): Refusal | null {
  if (is.fieldOf(returned, "kind") !== "refusal") return null;
  const { code = "bad-argument", message, hint = "" } = refusalShape(returned, "refusal");
  if (message.trim() === "") return is.mustBe("refusal.message", "a sentence");
  // The plugin API has no field for the value, so a plugin names it in quotes.
  const wrongValue = /“([^”]+)”/u.exec(message)?.[1];
  const plain = refuse(code, message, readHint(hint));
  const refusal = wrongValue === undefined ? plain : withWrongValue(wrongValue, plain);
  return code === "target-unreachable" ? { ...refusal, isRetryable: true } : refusal;
}

/** A plugin's hint is one string. Its last command becomes a part, so that a form can leave it out. */
function readHint(hint: string): Hint {
  const command = findCommands(hint).at(-1);
  if (command === undefined) return hint;

  const readings = [retypePart, examplePart, usagePart].map((toPart): Hint => {
    const part = toPart(command);
    const printed = formatHint(part);
    const at = hint.lastIndexOf(printed);
    const before = hint.slice(0, Math.max(at - 1, 0));
    const after = hint.slice(at + printed.length);
    return after === "" ? [before, part] : [before, withFullStop(part), after.slice(". ".length)];
  });
  return readings.find((parts) => formatHint(parts) === hint) ?? hint;
}

/** Reading can run the plugin's getters, so call this inside `callPlugin`. */
export function readResult<T>(shape: is.Shape<T>, returned: unknown): T | Refusal {
  if (returned instanceof Promise) {
    returned.catch(() => undefined);
    throw new Error("it must not be async");
  }
  return readRefusal(returned) ?? shape(is.json(returned ?? null, "result"), "result");
}
