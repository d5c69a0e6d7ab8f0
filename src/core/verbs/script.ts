// Defines the parameter `script`: a file or a form's text, which the command after `--` gets on standard input.

import { isRefusal, type Refusal, refuse } from "../refusal.ts";
import type { AttachedValue } from "./action.ts";
import { checkCommandText, checkLength, maxScriptLength, maxSqlFileLength } from "./command-checks.ts";
import { onOff, type Param } from "./params.ts";

/**
 * `--script` alone is "", and opens the form. The attachment then puts its text there. So a button or a hint spells only
 * the flag, and that command asks for the script again.
 */
export const scriptParam: Param<string | undefined> = {
  place: "switch",
  optional: true,
  usage: "",
  summary: "open a form for a script, which the command gets on standard input; an attached file does the same",
  read: (text) => (text === undefined || text === "" ? undefined : readScript(text)),
};

export const plainSpacesFlag = onOff("replace no-break and other special spaces in the script with plain ones");

/** Without a terminal, such a command does nothing unless it gets a script. */
export const isShellAlone = (command: string): boolean =>
  /^(?:\S*\/)?(?:ba|a|da|z|k)?sh(?: -[il]{1,2})?$/.test(command);

/** `what` names the text in a refusal. */
export function readScript(text: string, what = "script"): string | Refusal {
  if (text.trim() === "") return refuse("bad-value", `The ${what} is empty.`, "Paste it, or attach it as a file.");
  const tooLong = what === "SQL" ? checkSqlLength(text) : checkLength(text, maxScriptLength, what);
  return tooLong ?? checkCommandText(text, what) ?? text;
}

/** The last line's end does not count, since the bot adds one where it is missing. */
function checkSqlLength(text: string): Refusal | null {
  const length = text.endsWith("\n") ? text.length - 1 : text.length;
  if (length <= maxSqlFileLength) return null;
  const message = `The SQL has ${length} characters. A file may have at most ${maxSqlFileLength}.`;
  return refuse("too-long", message, "Split it into several requests.");
}

export function readAttachedScript(text: string, what = "script"): string | Refusal {
  // Editors and Slack's forms add and drop these unasked. A shell would take a carriage return for part of a word.
  const lines = text.replace(/^\uFEFF/, "").replaceAll(/\r\n?/g, "\n");
  return readScript(lines.endsWith("\n") ? lines : `${lines}\n`, what);
}

/** For a verb with the parameters `command` and `script`. */
export const attachedScript: AttachedValue = {
  form({ command, script }) {
    if (command === undefined || (script === undefined ? !isShellAlone(command) : script !== "")) return null;
    const hint = `Paste it, or upload a file below. At most ${maxScriptLength} characters`;
    const field = { name: "script", label: "Script", hint, optional: true, choices: [], initial: "" };
    const intro = "There is no terminal. The command gets this script on standard input. Approvers see both.";
    return { title: "Run a script", intro, fields: [{ ...field, kind: "manifest" }] };
  },
  insert(typed, text) {
    if (typed.command === undefined)
      return refuse("bad-value", "No command says what reads the script.", "End the line with one, such as -- sh");
    const script = readAttachedScript(text);
    return isRefusal(script) ? script : { ...typed, script };
  },
  withoutText: (typed) => typed,
};
