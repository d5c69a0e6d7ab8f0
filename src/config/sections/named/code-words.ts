// Finds the words of a command that are a program, or code that one runs. No placeholder may be in them.
// It knows the common programs only. Where it can't tell a flag's value from a program, it takes the word for both.

export type CodeWord = "program" | "script";

/** Programs that start another one, with the number of their own operands before it. */
const wrappers: ReadonlyMap<string, number> = new Map([
  ...names("env timeout nice ionice nohup setsid stdbuf time sudo doas xargs exec command busybox toybox", 0),
  ...names("tini dumb-init catatonit nsenter unshare setpriv prlimit chrt strace runuser npx with-contenv", 0),
  ...names("gosu su-exec chroot flock taskset s6-setuidgid bundle poetry pipenv uv npm pnpm yarn", 1),
]);

function names(list: string, operands: number): readonly (readonly [string, number])[] {
  return list.split(" ").map((name) => [name, operands]);
}

const shell = /^(?:r?ba|a|da|z|m?k|t?c|fi)?sh$/;
/** The first operand of these is their code or its file, unless a flag has given the code. */
const interpreter = /^(?:python|pypy|node|nodejs|bun|perl|ruby|php|lua|luajit|Rscript|[gmn]?awk|sed)[\d.]*$/;
/** These join their arguments into one script. */
const joinsArguments = /^(?:eval|ssh|watch|cmd|powershell|pwsh)$/;
/** These take code after a flag or a subcommand, in any position. */
const codeAfter: readonly (readonly [RegExp, RegExp])[] = [
  [/^(?:su|runuser|flock|script|psql|manage\.py|django-admin)$/, /^(?:-[A-Za-z]*c|--command)$/],
  [/^(?:mysql|mariadb|mongo|mongosh|cqlsh|sed|elixir)$/, /^(?:-[A-Za-z]*e|--execute|--eval|--expression)$/],
  [/^(?:rails|deno|redis-cli|valkey-cli|wp|drush)$/, /^(?:runner|eval)$/i],
];

const programName = (word: string): string => word.replace(/^.*[/\\]/, "").replace(/\.exe$/i, "");
const isFlag = (word: string): boolean => /^[-+]./.test(word);

/** By their position in `words`. */
export function findCodeWords(words: readonly string[]): ReadonlyMap<number, CodeWord> {
  const found = new Map<number, CodeWord>();
  let program = 0;
  found.set(program, "program");
  for (let at = 0; at < words.length; at += 1) {
    const name = programName(words[at] ?? "");
    const mark = (positions: readonly number[], kind: CodeWord) => {
      for (const position of positions) if (kind === "script" || !found.has(position)) found.set(position, kind);
    };
    const later = [...words.keys()].slice(at + 1);
    const isProgram = found.get(at) === "program" && at <= program;
    if (isProgram && wrappers.has(name)) {
      const own = listWrapperWords(words, at, wrappers.get(name) ?? 0);
      mark(own, "program");
      program = Math.max(program, ...own);
    }
    if (isProgram && joinsArguments.test(name)) mark(later, "script");
    for (const [programs, flag] of codeAfter) {
      const hasCode = (position: number) =>
        flag.test(words[position - 1] ?? "") || flag.test(/^(--[a-z]+)=/.exec(words[position] ?? "")?.[1] ?? "");
      if (programs.test(name)) mark(later.filter(hasCode), "script");
    }
    // Behind an unknown wrapper, only a flag tells the program `node` from the word in `get node NAME`.
    if (!(shell.test(name) || interpreter.test(name)) || !(isProgram || isFlag(words[at + 1] ?? ""))) continue;
    const code = listInterpreterWords(words, at, name);
    mark(code, "script");
    // The word after a shell's script is its `$0`, and no second shell.
    if (shell.test(name) && code.some((position) => /^-[A-Za-z]*c/.test(words[position] ?? "")))
      at = Math.max(at, ...code) + 1;
  }
  return found;
}

/** The wrapper's flags and operands, and the program after them. `NAME=VALUE` is left out. */
function listWrapperWords(words: readonly string[], start: number, operands: number): readonly number[] {
  const own: number[] = [];
  let left = operands + 1;
  for (let at = start + 1; at < words.length && left > 0; at += 1) {
    const [previous = "", word = ""] = [words[at - 1], words[at]];
    const mayBeFlagValue = isFlag(previous) && !previous.includes("=") && previous !== "--";
    if (!mayBeFlagValue && /^\w+=/.test(word)) continue;
    own.push(at);
    const isNumber = /^[\d.]+[smhd]?$/.test(word) && left === 1;
    if (!mayBeFlagValue && !isFlag(word) && !isNumber && word !== "-") left -= 1;
  }
  return own;
}

/** The flags of a shell or an interpreter, and its code. What follows them is data. */
function listInterpreterWords(words: readonly string[], start: number, name: string): readonly number[] {
  const isAwk = name.endsWith("awk");
  // After the code of a shell or of Python, no word is a flag. The others take more flags, and more code.
  const endsAtCode = shell.test(name) || /^py/.test(name);
  const takesValue = shell.test(name)
    ? /^(?:[-+][A-Za-z]*[oO]|--rcfile|--init-file)$/
    : /^(?:-[WXIrdF]|--require|--import)$/;
  const givesCode = name.startsWith("php") ? /^-[rf]$/ : /^(?:-[A-Za-z]*[eE]|--eval|--print|--expression)$/;
  const own: number[] = [];
  let hasCode = false;
  for (let at = start + 1; at < words.length; at += 1) {
    const word = words[at] ?? "";
    if (hasCode && (word === "--" || !isFlag(word))) break;
    own.push(at);
    if (!isFlag(word)) break;
    const isCode: boolean = !endsAtCode && givesCode.test(word);
    hasCode ||= isCode;
    if (isAwk && word === "-v") at += 1;
    else if (isCode || takesValue.test(word) || (hasCode && word === "-p")) {
      at += 1;
      own.push(at);
    }
  }
  return own;
}
