// Finds and rewrites the commands in the bot's messages.
// The source always writes them as `/ops restart shop/checkout`, in backticks, whatever the configured slash command is.
import { code, type Text } from "../messages/message.ts";

const markedCommand = /`\/ops ([^`\n]+)`/gu;

/** Converts one of the bot's sentences to `Text`. Each command in backticks becomes a code span. */
export function sentence(text: string): Text {
  return text.split(/`(\/ops [^`\n]+)`/u).map((piece, index) => (index % 2 === 0 ? piece : code(piece)));
}

/** Like `sentence`, but all that is in backticks becomes a code span. */
export const withCodeSpans = (text: string): Text =>
  text
    .split(/`([^`\n]+)`/)
    .map((part, index) => (index % 2 === 0 ? part : code(part)))
    .filter((span) => span !== "");

/** The commands that a sentence tells people to type, without `/ops`. */
export function findCommands(text: string): readonly string[] {
  return [...text.matchAll(markedCommand)].flatMap(([, command]) => (command === undefined ? [] : [command]));
}

export function replaceCommands(text: string, replace: (command: string) => string): string {
  return text.replace(markedCommand, (_, command: string) => orCommands([replace(command)]));
}

/** Joins commands as "`/ops restart a` or `/ops restart b`". */
export function orCommands(commands: readonly string[]): string {
  return commands.map((command) => `\`/ops ${command}\``).join(" or ");
}

/** Matches `/ops ` after a backtick, or at the start of a code span's text. */
const commandPrefixPattern = /(^|`)\/ops (?=[a-z])/gu;

/** Replaces `/ops` with the prefix that people type there: `/deploy restart …`, or `!restart …` in a thread. */
export function commandsAs(text: string, start: string): string {
  return text.includes("/ops ") ? text.replace(commandPrefixPattern, (_, before: string) => `${before}${start}`) : text;
}

/** Escapes one of the bot's own commands as Slack would, so that `a < b > c` is not read as a link. */
export const escapedText = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");

/** A verb's examples hold member ids so that they parse. People never type one: they pick the person after `@`. */
export const shownExample = (example: string): string => example.replaceAll(/@U0[A-Z0-9]+/g, "@PERSON");
