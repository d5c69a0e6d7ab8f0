// Blanks the commands of psql that change nothing here, so that lines and columns stay as they were.

import { indexAt, scan, type Token } from "./library.ts";

/** The bot always stops at an error. pg_dump writes `\restrict`, which only turns other commands off. */
const commands = [
  "set[ \\t]+ON_ERROR_STOP([ \\t]+('?)(1|on|ON|true|TRUE|yes)\\3)?",
  "(un)?restrict [A-Za-z0-9]+",
  "(timing|x)( on| off| auto)?",
  "pset pager off",
];
const harmless = new RegExp(`^\\\\(${commands.join("|")})[ \\t]*(?=\\r?\\n|$)`);
/** Each costs a scan. Further ones are syntax errors. */
const maxCommands = 8;

interface Scanned {
  readonly text: string;
  readonly tokens: readonly Token[];
}

export function scanWithoutPsqlCommands(text: string, commandsLeft = maxCommands): Scanned {
  const { tokens } = scan(text);
  const at = tokens.findIndex(({ word }) => word === "\\");
  const backslash = tokens[at];
  const isBetweenStatements = at === 0 || tokens[at - 1]?.word === ";";
  if (backslash === undefined || !isBetweenStatements || commandsLeft === 0) return { text, tokens };
  const from = indexAt(text, backslash.start);
  const blanked = text.slice(0, from) + text.slice(from).replace(harmless, (command) => " ".repeat(command.length));
  return blanked === text ? { text, tokens } : scanWithoutPsqlCommands(blanked, commandsLeft - 1);
}
