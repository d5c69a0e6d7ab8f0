// Finds what only the person's shell or the person can fill in: variables, placeholders and inner commands.

import { type Refusal, refuse, withCause } from "../../../core/refusal.ts";
import { isSecretName } from "../../../core/secrets/secret-names.ts";
import { quote, toChoices } from "../reply.ts";
import { withoutQuotedPatterns } from "./patterns.ts";
import { asTyped, beforeDashes, findAll, greater, less, replaceExpanded, substitution, tool } from "./syntax.ts";

const placeholder = `${less}(?!(?:none|unknown|pending)${greater})[a-z](?:[\\w ./-]{0,60}\\w)?${greater}`;
const template = /(?<=[\s/])\{\{\s*[$.]?[\w.]+\s*\}\}/.source;
const variable = /\$\{[^{}]+\}|\$[a-z_]\w*/.source;
const innerCommand = `${substitution}|\`(?:${tool}|date\\b)[^\`]*\``;
const anyBlank = `${innerCommand}|${variable}|${template}|${placeholder}`;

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

  const message = `Nothing was run. The bot has no shell and no value for ${quote(blanks)}.`;
  const inner = blanks.flatMap((blank) => /^(?:\$\(|`)\s*((?:kubectl|k|oc) (?:.* )?get .*).$/s.exec(blank)?.[1] ?? []);
  const fillIn = `Fill in ${blanks.length === 1 ? "the value" : "the values"} and send the line again. Text that is meant as it stands goes in single quotes.`;
  if (found.some((blank) => standsForCredential(blank, head))) {
    const refusal = refuse("missing-argument", message, noCredential);
    // From a terminal, a new Secret's value does not pass through Slack.
    return /\screate secret\s/.test(head) ? withCause("needs-shell", refusal) : refusal;
  }

  const reads = toChoices(inner.length > 0 ? inner : listCommands(head, blanks));
  const refusal = refuse("missing-argument", message, fillIn, reads);
  // No shell fills in `<pod>` either.
  return blanks.some((blank) => /^[$`]/.test(blank)) ? withCause("needs-shell", refusal) : refusal;
}

const noCredential = "Never fill in a password or a token: it would pass through Slack. Any other value is fine.";

/** Goes by the flag or the key before it, and by its own name. `$SECRET` and `$KEY` mostly name a Secret and its key. */
function standsForCredential(blank: string, text: string): boolean {
  const before = text.split(blank).slice(0, -1);
  const keys = before.flatMap((part) => /(?:\s(--[\w-]+)\s+|([\w.-]+)=)["“]?$/.exec(part.slice(-300))?.slice(1) ?? []);
  const ownName = /^(?:\$\{?|<)([\w -]+)[}>]?$/.exec(asTyped(blank))?.[1];
  return [...keys, ownName].some(
    (name) => name !== undefined && isSecretName(name) && !/^(?:secret|key)s?$/i.test(name),
  );
}

/** Puts a word in place of each blank, to see what the line would become. */
export const withBlanksFilled = (text: string): string => replaceExpanded(text, anyBlank, () => "value");

/** A shell puts its variables into a quoted pattern too, but leaves `<nil>` and `{{ x }}` as they are. */
function findBlanks(text: string): readonly string[] {
  const expanded = `${innerCommand}|${variable}`;
  const blanks = new Set([
    ...findAll(replaceExpanded, text, expanded),
    ...findAll(replaceExpanded, withoutQuotedPatterns(text), anyBlank),
  ]);
  return findAll(replaceExpanded, text, anyBlank).filter((found) => blanks.has(found));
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
