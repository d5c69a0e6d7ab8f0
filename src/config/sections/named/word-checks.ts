// Checks the words of a named command: that approvers can read them, and that a value in them stays data.

import type { Problem } from "../../../core/config/settings.ts";
import { fillWord, listPlaceholders } from "../../../core/named/command.ts";
import type { Refusal } from "../../../core/refusal.ts";
import type { Parameter } from "../../../core/runbooks/runbook.ts";
import { checkCommandText } from "../../../core/verbs/command-checks.ts";
import { checkCommandWords } from "../../../core/verbs/verbatim.ts";
import { formatSuggestion } from "../../suggestion.ts";
import { type CodeWord, findCodeWords } from "./code-words.ts";

export function wordProblems(command: readonly string[], parameters: readonly Parameter[]): readonly Problem[] {
  const names = parameters.map(({ name }) => name);
  const code = findCodeWords(command);
  const misplaced = command.flatMap((word, index) =>
    listPlaceholders(word).flatMap(({ name, before }) => {
      const message = names.includes(name)
        ? checkPlace(name, before, code.get(index))
        : formatUnknownPlaceholder(name, names);
      return message === null ? [] : [{ path: ["command", index], message }];
    }),
  );
  const used = command.flatMap(listPlaceholders).map(({ name }) => name);
  const unused = names
    .filter((name) => !used.includes(name))
    .map((name) => ({
      path: ["parameters", name],
      message: `No word of the command has {${name}}, in single braces and without $. Use it, or remove it.`,
    }));
  return [...misplaced, ...unused, ...unreadableProblems(command, names)];
}

export const formatUnknownPlaceholder = (name: string, names: readonly string[]): string =>
  `There is no parameter “${name}”; ${formatSuggestion(name, names)} For the text {${name}}, write {{${name}}}.`;

function checkPlace(name: string, before: string, code: CodeWord | undefined): string | null {
  if (code === "script")
    return `The value of {${name}} would run as code. Pass it as an argument after the script: [sh, -c, '… "$1"', sh, "{${name}}"].`;
  if (code === "program")
    return `The value of {${name}} could choose the program. Write the program out, and behind a wrapper's flags put -- before it.`;
  if (!/^-[^=]*$/.test(before)) return null;
  return `The value of {${name}} would be a part of a flag's name. Write --flag={${name}}, or give it a word of its own.`;
}

function unreadableProblems(command: readonly string[], names: readonly string[]): readonly Problem[] {
  const samples = new Map(names.map((name) => [name, "value1"]));
  const words = command.map((word) => fillWord(word, samples));
  const problemAt = (path: Problem["path"], refusal: Refusal | null): readonly Problem[] => {
    if (refusal === null) return [];
    const hint = ` Use a variable of the container: [sh, -c, 'app --token="$TOKEN"'].`;
    return [{ path, message: `${refusal.message}${refusal.code === "contains-credential" ? hint : ""}` }];
  };
  const inWords = words.flatMap((word, index) => problemAt(["command", index], checkCommandText(word, "word")));
  return inWords.length > 0 ? inWords : problemAt(["command"], checkCommandWords(words));
}
