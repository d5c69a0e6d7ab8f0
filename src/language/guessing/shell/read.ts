// Reads a line that was written for a shell, and leaves one command of kubectl, helm, flux or argocd.

import { asOffer, type Refusal, refuse } from "../../../core/refusal.ts";
import { leftOutNote, toChoices } from "../reply.ts";
import { checkNoBlanks, withTime } from "./blanks.ts";
import { checkNoScript } from "./scripts.ts";
import {
  ampersand,
  asTyped,
  beforeDashes,
  greater,
  less,
  replaceUnquoted,
  splitUnquoted,
  tool,
  withoutComments,
} from "./syntax.ts";
import { type Unwrapped, unwrap } from "./wrappers.ts";

/** A longer text holds a file or a script. */
const maxLength = 4_000;
const maxCommands = 10;

const separator = `${ampersand}{2}|(?<!&lt|&gt|&amp);(?!\\S)|(?<!\\|\\s{0,9})\\n(?!\\s*(?:[-|—]|because\\s|[\\w.]+=))`;
const beforeTool = `(?:${separator})(?=\\s*(?:\\$ )?${tool})`;
const hereDocument = `\\s${less}{2}[\\s\\S]*`;
const redirection = `\\s(?:\\d|${ampersand})?${greater}{1,2}\\s*[^\\s|]+|\\s${less}\\s+[^\\s|]+`;
const fallback = String.raw`\s\|\|\s(?:(?!\sbecause\s)[\s\S])*`;

const hasDashes = (text: string): boolean => beforeDashes(text) !== text;

/** Returns null for any other text. `leftOut` is as the person typed it. */
export function readShellLine(slackText: string, now: number): Unwrapped | Refusal | null {
  if (slackText.length > maxLength) return null;
  const typed = slackText.trim().replace(/^(`{1,3})(?:(?:bash|sh|shell|console)\n)?([^`]+)\1$/, "$2");
  if (typed.includes("```")) return null;
  // The bot's own reads take no shell syntax, but people copy a comment with them.
  if (/^(?:get|describe|logs|top|events) .* # /s.test(typed)) return { text: withoutComments(typed), leftOut: [] };
  const script = checkNoScript(withoutComments(typed));
  if (script !== null) return script;
  const line = unwrap(withoutComments(typed));
  // A script for a pod keeps its comments and lines.
  if (line === null || (hasDashes(line.text) && new RegExp(`${hereDocument}|\\s--\\s+\``).test(typed))) return null;
  const leftOut = [...line.leftOut];
  const withoutDocument = replaceUnquoted(line.text, hereDocument, (found) => {
    leftOut.push(/\S+(?: \S+)?/.exec(found)?.[0] ?? "");
    return "";
  });
  const text = withTime(withoutDocument, now);
  const read = checkNoBlanks(text) ?? pickCommand({ text, leftOut });
  if ("kind" in read) return read;
  // Code format tells the parser that Slack has changed nothing in the text.
  const isCode = typed !== slackText.trim() && hasDashes(read.text);
  if (read.text === typed.trim()) return { ...read, text: slackText };
  return isCode ? { ...read, text: `\`\`\`${read.text}\`\`\`` } : read;
}

function pickCommand({ text, leftOut }: Unwrapped): Unwrapped | Refusal {
  const [first = "", ...others] = splitUnquoted(text, beforeTool)
    .flatMap((part) => (hasDashes(part) ? [part] : splitUnquoted(part, separator)))
    .map((part) => part.trim())
    .filter((part) => part !== "");
  if (others.some((part) => unwrap(part) !== null)) return offerEach([first, ...others], leftOut);
  const dropped: string[] = [];
  const drop = (found: string): string => {
    dropped.push(found);
    return "";
  };
  // A file or a fallback beside `exec` has its own answer.
  const command = hasDashes(first) ? first : replaceUnquoted(first, `${redirection}|${fallback}`, drop);
  return { text: command.trim(), leftOut: [...leftOut, ...dropped, ...others].map(asTyped) };
}

function offerEach(parts: readonly string[], around: readonly string[]): Refusal {
  const commands = parts.filter((part) => unwrap(part) !== null);
  const message = `Nothing was run. The text has ${commands.length} commands, and the bot takes one at a time.`;
  if (parts.some((part) => /\b(?:(?:use|set)-context|kubectx|kubens|KUBECONFIG|oc project)\b/.test(part)))
    return refuse("too-many-words", message, "The bot has no current context. Send each with --context and -n.");
  const choices = toChoices(commands.map(asTyped));
  if (choices.length < commands.length || commands.length > maxCommands)
    return refuse("too-many-words", message, "Send each by itself.");
  const note = leftOutNote([...around, ...parts.filter((part) => !commands.includes(part))].map(asTyped));
  const hint = `Press them in order, each after the one before has ended. ${note}`.trim();
  return asOffer(refuse("too-many-words", message, hint, choices));
}
