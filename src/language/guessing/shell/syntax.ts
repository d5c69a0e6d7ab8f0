// Finds a shell's syntax in text as Slack sent it. Quotes, Slack's markup and a reason hide what is in them.

export const tool = /(?:kubectl|kc?|oc|helm|flux|argocd)(?=\s)/.source;
export const less = "(?:&lt;|<)";
export const greater = "(?:&gt;|>)";
export const ampersand = "(?:&amp;|&(?![lg]t;|amp;))";

const literal = /\\.|`[^`]*`|'[^']*'|‘[^’]*’|<(?:[@#!]|[a-z]+:)[^<>]*>|\sbecause\s(?:(?!\s--\s)[\s\S])*/.source;
export const doubleQuoted = /"(?:[^"\\]|\\[\s\S])*"|“[^”]*”/.source;
export const substitution = /\$\((?:[^()]|\([^()]*\))*\)/.source;

type Replacer = (found: string) => string;

/** `pattern` has no groups. */
export function replaceUnquoted(text: string, pattern: string, replace: Replacer): string {
  const all = new RegExp(`(${pattern})|${literal}|${doubleQuoted}|${substitution}`, "gi");
  return text.replace(all, (whole, found?: string) => (found === undefined ? whole : replace(found)));
}

/** Also looks between double quotes, as a shell does for variables. */
export function replaceExpanded(text: string, pattern: string, replace: Replacer): string {
  const inQuotes = new RegExp(`(${pattern})|\\\\.`, "gi");
  return replaceUnquoted(text, `${pattern}|${doubleQuoted}`, (part) =>
    part.replace(inQuotes, (whole, found?: string) => (found === undefined ? whole : replace(found))),
  );
}

export function findAll(replacer: typeof replaceUnquoted, text: string, pattern: string): readonly string[] {
  const all = new Set<string>();
  replacer(text, pattern, (found) => {
    all.add(found);
    return found;
  });
  return [...all];
}

/** Slack delivers no NUL, so it can mark the places. */
export const splitUnquoted = (text: string, pattern: string): readonly string[] =>
  replaceUnquoted(text, pattern, () => "\0").split("\0");

/** What follows `--` is a command for a pod, whose syntax the parser asks about. */
export const beforeDashes = (text: string): string => splitUnquoted(text, String.raw`\s(?:--|[—–])\s`)[0] ?? "";

export const withoutComments = (text: string): string =>
  replaceUnquoted(text, String.raw`(?<!\S)#[^\n]*|\\[ \t]*\r?\n|(?<=\s)\\(?= )`, () => "").trim();

/** A shell's word as the person typed it. */
export const asTyped = (slackText: string): string =>
  slackText
    .replaceAll(/<[a-z]+:[^<>|]*\|([^<>]*)>/g, "$1")
    .replaceAll("&lt;", "<")
    .replaceAll("&gt;", ">")
    .replaceAll("&amp;", "&")
    .trim();
