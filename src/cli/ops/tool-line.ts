// Splits a line into its words and flags, far enough to find the local files that it names.

import { helmSyntax, kubectlSyntax } from "../../language/parse/tools/syntax.ts";
import { splitAtDashes } from "./options.ts";

export interface Flag {
  readonly name: string;
  /** null for a switch. */
  readonly value: string | null;
  /** Its words, as they were typed. */
  readonly typed: readonly string[];
}

export interface ToolLine {
  /** null for the bot's own commands, and for tools that read no kubeconfig. */
  readonly tool: "kubectl" | "helm" | "flux" | null;
  /** Without the tool's name. */
  readonly words: readonly string[];
  readonly flags: readonly Flag[];
  /** From `--` on. */
  readonly tail: readonly string[];
}

/** Those of the lines with files, and of the bot's own verbs that take files. */
const moreValueFlags = `p patch patch-file from-literal from-file from-env-file cert key
  cluster context cascade conflicts via taints or-install instance w workspace release undo continue`;

export function splitLine(all: readonly string[]): ToolLine {
  const [own, tail] = splitAtDashes(all);
  const tool = findTool(own[0] ?? "");
  const syntax = tool === "helm" ? helmSyntax : kubectlSyntax;
  const valueFlags = `${syntax.valueFlags} ${moreValueFlags}`.split(/\s+/);
  // For kubectl, -w is the switch --watch.
  const takesValue = valueFlags.filter((name) => tool !== "kubectl" || name !== "w");

  const words: string[] = [];
  const flags: Flag[] = [];
  const left = own.slice(tool === null ? 0 : 1);
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    if (word === "-Rf") left.unshift("-R", "-f");
    else if (!/^--?[A-Za-z]/.test(word)) words.push(word);
    else flags.push(readFlag(word, left, takesValue));
  }
  return { tool, words, flags, tail };
}

function findTool(word: string): ToolLine["tool"] {
  if (kubectlSyntax.names.includes(word)) return "kubectl";
  return word === "helm" || word === "flux" ? word : null;
}

/** Takes the value from `left` if it is a word of its own. */
function readFlag(word: string, left: string[], takesValue: readonly string[]): Flag {
  const [, long, joinedLong, short, joinedShort] = /^--([^=]+)(?:=(.*))?$|^-(.)=?(.+)?$/s.exec(word) ?? [];
  const name = long ?? short ?? "";
  const joined = joinedLong ?? joinedShort;
  if (joined !== undefined || !takesValue.includes(name)) return { name, value: joined ?? null, typed: [word] };

  const value = left.shift();
  return { name, value: value ?? "", typed: value === undefined ? [word] : [word, value] };
}

export const flagsNamed = ({ flags }: ToolLine, ...names: readonly string[]): readonly Flag[] =>
  flags.filter(({ name }) => names.includes(name));

/** Of a flag that is given twice, the last counts, as in kubectl. */
export const lastValue = (line: ToolLine, ...names: readonly string[]): string | undefined =>
  flagsNamed(line, ...names).at(-1)?.value ?? undefined;

export const isOn = (line: ToolLine, ...names: readonly string[]): boolean =>
  flagsNamed(line, ...names).some(({ value }) => value === null || value === "true");

/** Keeps the order of the other words, since one of them may be the value of a flag that is not known here. */
export function withoutFlags(all: readonly string[], ...names: readonly string[]): readonly string[] {
  const kept = [...all];
  for (const { typed } of flagsNamed(splitLine(all), ...names)) {
    const at = kept.indexOf(typed[0] ?? "");
    if (at !== -1) kept.splice(at, typed.length);
  }
  return kept;
}

/** Returns the other flags as they were typed, for one of the bot's own verbs. */
export function otherFlags({ flags }: ToolLine, ...taken: readonly string[]): readonly string[] {
  return flags.filter(({ name }) => !taken.includes(name)).flatMap(({ typed }) => typed);
}
