// Recognizes a kubectl line that asks for a terminal in a pod, in every spelling of its flags.

const longFlags: Readonly<Record<string, string>> = { i: "--stdin", t: "--tty", q: "--quiet" };
/** As Go's strconv.ParseBool reads them. */
const isTrue = /^(?:1|t|T|true|TRUE|True)$/;
const isFalse = /^(?:0|f|F|false|FALSE|False)$/;

export interface ShellWords {
  /** Without the program and the switches for the terminal. */
  readonly beforeDashes: readonly string[];
  /** null if the line has no `--`. */
  readonly command: readonly string[] | null;
}

/** Returns null unless the line is an `exec` with both standard input and a terminal. */
export function splitShellWords(words: readonly string[]): ShellWords | null {
  const line = /^(?:kubectl|kc?|oc)$/i.test(words[0] ?? "") ? words.slice(1) : words;
  const dashesAt = line.indexOf("--");
  const head = dashesAt === -1 ? line : line.slice(0, dashesAt);
  const [first = ""] = head;
  const isExec = first.toLowerCase() === "exec" || (first.startsWith("-") && head.includes("exec"));
  if (!isExec) return null;

  const { switches, beforeDashes } = takeSwitches(head);
  if (!switches.get("stdin") || !switches.get("tty")) return null;

  return { beforeDashes, command: dashesAt === -1 ? null : line.slice(dashesAt + 1) };
}

/** The last value of a switch counts. */
function takeSwitches(head: readonly string[]) {
  const switches = new Map<string, boolean>();
  const beforeDashes: string[] = [];
  for (const word of head.flatMap(spellOut)) {
    const [, name, value = "true"] = /^--(stdin|tty|quiet)(?:=(.*))?$/s.exec(word) ?? [];
    if (name !== undefined && (isTrue.test(value) || isFalse.test(value))) switches.set(name, isTrue.test(value));
    else beforeDashes.push(word);
  }
  return { switches, beforeDashes };
}

/** `-itn shop` is `--stdin --tty -n shop`, and `-it=false` is `--stdin --tty=false`. */
function spellOut(word: string): readonly string[] {
  const [, letters, rest = ""] = /^-([itq]+)(.*)$/s.exec(word) ?? [];
  if (letters === undefined) return [word];

  const flags = [...letters].map((letter) => longFlags[letter] ?? "");
  if (rest.startsWith("=")) return flags.with(-1, `${flags.at(-1)}${rest}`);
  return rest === "" ? flags : [...flags, `-${rest}`];
}
