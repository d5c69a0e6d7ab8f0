// Finds the help page for a line of another tool that has `--help` or `-h`.

import { isRefusal } from "../../../core/refusal.ts";
import type { AnyAction } from "../../../core/verbs/action.ts";
import type { Verbs } from "../../../dispatch/resolve/parsed.ts";
import { tokenize } from "../tokens.ts";
import { firstWord, formatCommand, readLine, type Tool } from "./line.ts";
import { findAction, findTool } from "./translate.ts";

const isHelpFlag = (word: string): boolean => word === "--help" || word === "-h";

/** After a pipe or `--`, the flag belongs to another program, and in a reason it is a word. */
const endsCommand = (word: string): boolean => word === "--" || word === "because" || word.includes("|");

/** Returns null if the line asks for no help, or for that of something which the bot declines. */
export function findHelpCommand(text: string, verbs: Verbs): string | null {
  const all = / --?h/.test(text) ? tokenize(text) : [];
  if (isRefusal(all)) return null;
  const [program = "", ...args] = all.some(endsCommand) ? all.slice(0, all.findIndex(endsCommand)) : all;
  const tool = findTool(program);
  if (tool === undefined || !args.some(isHelpFlag)) return null;

  const words = args.filter((word) => !isHelpFlag(word));
  if (firstWord(words, tool) === "") return tool.names.includes("helm") ? "help helm" : "help";

  const action = findTranslatedVerb(words, tool, verbs) ?? findSameVerb(words, tool, verbs);
  return action === undefined ? null : `help ${action.name}`;
}

/** Only the first words count. Most translations need a name, which such a line may lack. */
function findTranslatedVerb(words: readonly string[], tool: Tool, verbs: Verbs): AnyAction | undefined {
  for (const translation of tool.translations.filter(({ instead }) => instead === undefined)) {
    const line = readLine(words, tool, translation);
    const command = line && formatCommand(translation, { ...line, words: ["name"], flags: [], now: 0 });
    if (command !== null) return findAction(command, verbs);
  }
  return undefined;
}

/** `argocd login` has nothing to do with the bot's `login`. */
function findSameVerb(words: readonly string[], tool: Tool, verbs: Verbs): AnyAction | undefined {
  if (tool.translations.some((translation) => translation.isFinal && readLine(words, tool, translation) !== null))
    return undefined;
  const first = firstWord(words, tool);
  return verbs.get(`${tool.names[0]} ${first}`) ?? verbs.get(first);
}
