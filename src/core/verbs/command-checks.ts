// Refuses a command, a script or a value that approvers could not read whole.

import { type Refusal, refuse } from "../refusal.ts";
import { credentialKinds } from "../secrets/credentials.ts";
import { redact } from "../secrets/secrets.ts";
import { visibleLines } from "../text/visible.ts";

/** In characters. A card shows this much whole. */
export const maxCommandLength = 2_000;
export const maxScriptLength = 8_000;
/** Of SQL in a file. The approval form shows it in pages. */
export const maxSqlFileLength = 100_000;

/** `what` names the text in the refusal, such as “script” or “value of key”. The refusal never repeats the text. */
export function checkCommandText(text: string, what = "command"): Refusal | null {
  return checkNothingHidden([text], what) ?? checkCharacters(text, what);
}

/** Redaction would show `--token=x;reboot` as `--token=***`. Pass each spelling that a card or a record may show. */
export function checkNothingHidden(spellings: readonly string[], what = "command"): Refusal | null {
  if (spellings.every((text) => redact(text) === text && credentialKinds(text).length === 0)) return null;
  const instead =
    what === "SQL"
      ? "If the value is no secret, compare with IN (…) in place of =, or find the row by another column."
      : `Use a variable of the container, as in sh -c 'psql "$DATABASE_URL"' or sh -c 'app --token="$TOKEN"', or a named command.`;
  return refuse(
    "contains-credential",
    `A part of the ${what} looks like a credential. It would be hidden, so approvers could not read what runs.`,
    `Its text was not recorded. ${instead} If it is a real credential, rotate it.`,
  );
}

/** `visibleLines` lets these pass. In a command they look like a space or like nothing, and are neither. */
const blank = /(?! )[\p{Zs}\u2800]|(?!\p{Cf}|(?<=\p{Extended_Pictographic})\uFE0F)\p{DI}/u;

const characterNames: readonly (readonly [RegExp, string])[] = [
  [/\0/, "a NUL character"],
  [/\r/, "a carriage return"],
  [/\p{Cc}/u, "a control character"],
  [/\p{Bidi_Control}/u, "a character that changes the direction of text"],
  [/\u00a0/, "a no-break space"],
  [/\p{Zs}/u, "a special space"],
  [/[\u200b-\u200d\u2060\ufeff]/, "a zero-width character"],
];

export function checkCharacters(text: string, what = "command"): Refusal | null {
  const shown = visibleLines(text);
  let escaped = 0;
  while (escaped < text.length && shown[escaped] === text[escaped]) escaped += 1;
  const at = Math.min(escaped, blank.exec(text)?.index ?? text.length);
  const point = text.codePointAt(at);
  if (point === undefined) return null;
  const name = characterNames.find(([pattern]) => pattern.test(text.charAt(at)))?.[1] ?? "an invisible character";
  const lines = text.slice(0, at).split("\n");
  const position = `${text.includes("\n") ? `line ${lines.length}, ` : ""}position ${[...(lines.at(-1) ?? "")].length + 1}`;
  return refuse(
    "bad-value",
    `The ${what} has ${name} (U+${point.toString(16).toUpperCase().padStart(4, "0")}) at ${position}.`,
    "Approvers could not see it. Type that part instead of pasting it.",
  );
}

export function checkLength(text: string, max: number, what = "command"): Refusal | null {
  if (text.length <= max) return null;
  const maxInFile = what === "SQL" ? maxSqlFileLength : maxScriptLength;
  const hint =
    max < maxInFile
      ? `Shorten it, or send it as a file of up to ${maxInFile} characters.`
      : "Shorten it, or put it into the image.";
  return refuse("too-long", `The ${what} has ${text.length} characters. A card shows at most ${max} whole.`, hint);
}
