// Finds passwords that well-known programs take after a short option, such as `mysql -pX` and `curl -u user:X`.
import { isHarmless, maskStart } from "./secret-names.ts";
import type { Span } from "./secret-spans.ts";

interface Program {
  readonly name: RegExp;
  /** The password is the next word. */
  readonly options: readonly string[];
  /** The password follows in the same word. */
  readonly prefixes: readonly string[];
}

const programs: readonly Program[] = [
  { name: /^(?:mysql|mariadb)[a-z-]*$/, options: [], prefixes: ["-p"] },
  { name: /^(?:sshpass|login|mongo(?:sh|dump|restore|export|import)?)$/, options: ["-p"], prefixes: [] },
  { name: /^(?:redis|valkey)-cli$/, options: ["-a"], prefixes: [] },
  { name: /^curl$/, options: ["-u", "--user"], prefixes: ["--user="] },
  { name: /^sqlcmd$/, options: ["-P"], prefixes: [] },
  { name: /^ldap[a-z]+$/, options: ["-w"], prefixes: [] },
  { name: /^(?:vault|bao)$/, options: ["unseal"], prefixes: [] },
  { name: /^identified$/i, options: ["by", "BY"], prefixes: [] },
];

const hint = /mysql|mariadb|sshpass|login |mongo|-cli|curl|sqlcmd|ldap|unseal|identified|IDENTIFIED/;

/** Takes the words of a command one by one. Returns the offset at which the word's password starts, or -1. */
export function optionReader(): (word: string) => number {
  let program: Program | undefined;
  let previous = "";
  return (word) => {
    // SQL's `identified by` is English too, so there the value must be quoted, or look like a key.
    const isValue = previous.startsWith("-") ? !word.startsWith("-") : /^'|^"?[\w+/]{40}/.test(word);
    const isNext = isValue && program?.options.includes(previous) === true;
    const offset = isNext ? 0 : (program?.prefixes.find((prefix) => word.startsWith(prefix))?.length ?? -1);
    previous = word;
    // `sshpass -p X ssh -p 22` has one password. In `exec mysql -- ps -p1`, another program follows the dashes.
    if (offset !== -1 || word === "--" || /^(?:\n|&&|\|\|?)$|;$/.test(word.slice(-3))) program = undefined;
    else if (word.length < 100) program = findProgram(word) ?? program;
    return offset;
  };
}

function findProgram(word: string): Program | undefined {
  const basename = word.split(/[/"'(]/).at(-1) ?? "";
  return programs.find(({ name }) => name.test(basename));
}

export function optionSpans(text: string): Iterable<Span> {
  return hint.test(text) ? findSpans(text) : [];
}

function* findSpans(text: string): Iterable<Span> {
  const read = optionReader();
  let from = 0;
  for (const { 0: word, index } of text.matchAll(/\\\n|\n|\S+/g)) {
    const offset = word === "\\\n" || index < from ? -1 : read(word);
    if (offset === -1 || word === "\n") continue;
    const { start, end } = unquotedSpan(text, { start: index + offset, end: index + word.length });
    const value = text.slice(start, end);
    if (!isHarmless(value) && !maskStart.test(value)) yield { start, end };
    from = end;
  }
}

function unquotedSpan(text: string, { start, end }: Span): Span {
  const quote = text.charAt(start);
  const length = /["']/.test(quote) ? text.slice(start + 1, start + 300).indexOf(quote) : -1;
  if (length !== -1) return { start: start + 1, end: start + 1 + length };
  return { start, end: /["';]/.test(text.charAt(end - 1)) ? end - 1 : end };
}
