// Declines a shell's loops and conditions. Read word by word, they would become other commands.

import { type Refusal, refuse, withCause } from "../../../core/refusal.ts";
import { ampersand, beforeDashes, less, replaceUnquoted, splitUnquoted } from "./syntax.ts";
import { unwrap } from "./wrappers.ts";

const commandStart = String.raw`(?:^|[;|\n({]|${ampersand})\s*`;

/** English has these words too, so each needs its middle and its end. */
const constructs = [
  { name: "loops", start: String.raw`(?:for\s+\w+\s+in|for\s*\(\(|while\s|until\s)`, middle: "do", end: "done" },
  { name: "conditions", start: String.raw`if\s`, middle: "then", end: "fi" },
  { name: "conditions", start: String.raw`case\s`, middle: "in", end: "esac" },
];

/** What a script begins with, if not with one of the tools. The bot's own `note` may quote a loop. */
const scriptStart =
  /^(?:[$%❯➜] )?(?:(?:for|while|until|if|case|cat|echo|seq|ls)\b|set -|(?:export )?\w+=|\w+\(\) ?\{|\()/i;

/** `text` has no comments. */
export function checkNoScript(text: string): Refusal | null {
  if (!scriptStart.test(text) && unwrap(text) === null) return null;

  // A here-document's loop is data, and one after `--` is for the pod.
  const [head = ""] = splitUnquoted(beforeDashes(text), `${less}{2}`);
  const found = constructs.find(
    ({ start, middle, end }) =>
      hasUnquoted(head, `${commandStart}${start}`) &&
      hasUnquoted(head, String.raw`[\s;]${middle}\s`) &&
      new RegExp(String.raw`[\s;]${end}(?![\w=-])`).test(text),
  );
  if (found === undefined) return null;

  const message = `Nothing was run. The bot has no shell, and runs no ${found.name}.`;
  return withCause("needs-shell", refuse("bad-argument", message, "Send each command by itself, with its values."));
}

const hasUnquoted = (text: string, pattern: string): boolean => replaceUnquoted(text, pattern, () => "\0") !== text;
