// Commands inside our sentences: written `/ops restart shop/checkout`, in backticks, whatever the slash command is called here.
import { code, type Text } from "../messages/message.ts";

/** A sentence of ours as text: each command in backticks becomes code, without its backticks. */
export function sentence(text: string): Text {
  return text.split(/`(\/ops [^`\n]+)`/u).map((piece, index) => (index % 2 === 0 ? piece : code(piece)));
}

/** The commands that a sentence tells people to type, without `/ops`. */
export function commandsIn(text: string): readonly string[] {
  return [...text.matchAll(/`\/ops ([^`\n]+)`/gu)].flatMap(([, command]) => (command === undefined ? [] : [command]));
}

/** "`/ops restart a` or `/ops restart b`", as a sentence names them. */
export function orCommands(commands: readonly string[]): string {
  return commands.map((command) => `\`/ops ${command}\``).join(" or ");
}

/** In backticks, or the whole text of a code span. */
const ours = /(^|`)\/ops (?=[a-z])/gu;

/** The same text with its commands as people type them at one place: `/deploy restart …`, or `!restart …` in a thread. */
export function commandsAs(text: string, start: string): string {
  return text.includes("/ops ") ? text.replace(ours, (_, before: string) => `${before}${start}`) : text;
}

/** A command of the bot's own, as Slack would send it: `a < b > c` is no link. */
export const escapedText = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
