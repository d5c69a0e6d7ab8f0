// Finds what only the person's shell or the person can fill in: variables, placeholders and inner commands.

import { type Refusal, refuse } from "../../../core/refusal.ts";
import { quote, toChoices } from "../reply.ts";
import { withoutQuotedPatterns } from "./patterns.ts";
import { asTyped, beforeDashes, findAll, greater, less, replaceExpanded, substitution, tool } from "./syntax.ts";

const placeholder = `${less}(?!(?:none|unknown|pending)${greater})[a-z](?:[\\w ./-]{0,60}\\w)?${greater}`;
const template = /(?<=[\s/])\{\{\s*[$.]?[\w.]+\s*\}\}/.source;
const variable = /\$\{[^{}]+\}|\$[a-z_]\w*/.source;
const innerCommand = `${substitution}|\`(?:${tool}|date\\b)[^\`]*\``;

/** Runbooks use the time for a value that must differ from the last one. */
export function withTime(text: string, now: number): string {
  const head = beforeDashes(text);
  const seconds = /(?:\$\(|`)date (?:-u )?["']?\+["']?%s["']?[)`]/.source;
  return replaceExpanded(head, seconds, () => String(Math.floor(now / 1_000))) + text.slice(head.length);
}

/** The bot never runs these. It offers a grant, and the person's own shell fills in the variables. */
const forOwnShell =
  /^(?:kubectl|kc?|oc)(?: (?:-n|--namespace|--context)[ =][\w.-]+)* (?:(?:port-forward|cp|attach) [^;&\n]*|exec (?:-n [\w-]+ )?-it [^;&\n]* -- (?:\/bin\/)?(?:ba)?sh)$/;

export function checkNoBlanks(text: string): Refusal | null {
  if (forOwnShell.test(text) && !/\s(?:-n|--namespace|--context)[ =]"?\$|\$\((?!date )/.test(text)) return null;
  const head = beforeDashes(text);
  const found = findBlanks(head);
  const forPod = text.slice(head.length).replaceAll(/"[^"]*"/g, "");
  const blanks = [...found, ...findAll(replaceExpanded, forPod, placeholder)].map(asTyped);
  if (blanks.length === 0) return null;
  const inner = blanks.flatMap((blank) => /^(?:\$\(|`)\s*((?:kubectl|k|oc) (?:.* )?get .*).$/s.exec(blank)?.[1] ?? []);
  return refuse(
    "missing-argument",
    `Nothing was run. The bot has no shell and no value for ${quote(blanks)}.`,
    `Fill in ${blanks.length === 1 ? "the value" : "the values"} and send the line again. Text that is meant as it stands goes in single quotes.`,
    toChoices(inner.length > 0 ? inner : listCommands(head, blanks)),
  );
}

/** A shell puts its variables into a quoted pattern too, but leaves `<nil>` and `{{ x }}` as they are. */
function findBlanks(text: string): readonly string[] {
  const expanded = `${innerCommand}|${variable}`;
  const any = `${expanded}|${template}|${placeholder}`;
  const blanks = new Set([
    ...findAll(replaceExpanded, text, expanded),
    ...findAll(replaceExpanded, withoutQuotedPatterns(text), any),
  ]);
  return findAll(replaceExpanded, text, any).filter((found) => blanks.has(found));
}

const lists: readonly (readonly [RegExp, string])[] = [
  [/namespace|\bns\b/i, "get namespaces"],
  [/node/i, "get nodes"],
  [/pod/i, "get pods {}"],
  [/deploy/i, "get deployments {}"],
  [/release/i, "helm list {}"],
];

/** The reads that list what a blank may stand for, going by its name. */
function listCommands(text: string, blanks: readonly string[]): readonly string[] {
  if (/^(?:argocd|flux)\s/.test(text)) return ["apps"];
  const namespace = /\s(?:-n|--namespace)[ =]([a-z\d-]+)(?!\S)/.exec(text)?.[1];
  const commands = blanks.flatMap((blank) => lists.find(([name]) => name.test(blank))?.[1] ?? []);
  return [...new Set(commands)].map((command) => command.replace(" {}", namespace ? ` -n ${namespace}` : ""));
}
