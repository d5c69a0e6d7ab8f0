// Reads a kubectl line that needs a shell, a port or a file, and spells it again for the holder of a grant.
// People paste that line into their own shell, so it is rebuilt from known flags and quoted words.

import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { formatShellWord, scanShellLine } from "../../../core/verbs/shell-words.ts";
import { isFragile, withEscapes } from "../../../core/verbs/value-quoting.ts";
import { checkCommandWords } from "../../../core/verbs/verbatim.ts";

const streamVerbs = ["exec", "attach", "port-forward", "cp", "debug", "run"] as const;

export interface StreamLine {
  readonly verb: (typeof streamVerbs)[number];
  readonly namespace: string | null;
  readonly context: string | null;
  /** The bot's own `--cluster`. */
  readonly cluster: string | null;
  readonly flags: readonly string[];
  readonly operands: readonly string[];
  /** The words after `--`. */
  readonly command: readonly string[];
  /** Redirections to and from plain file names, and `&`, each with a space before it. */
  readonly ending: string;
  /** Names the first thing that the bot does not pass on, such as “$POD” or “--server”. */
  readonly unsupported: string | null;
}

const placeFlag = /^(?:-n|--(?:namespace|context|cluster))$/;
const valueFlag =
  /^(?:-c|--(?:container|address|retries|image|image-pull-policy|target|profile|copy-to|set-image|restart|env|labels|(?:pod-running|request)-timeout))$/;
const switchFlag =
  /^(?:-[itq]{1,3}|--(?:stdin|tty|quiet|no-preserve|rm|attach|command|share-processes|same-node)(?:=true|=false)?)$/;
const endingPattern = /(?: +(?:<|2?>>?) *[\w./~-]+| +2>&1){0,3}(?: +&)?$/;
const homePath = /^~\/[\w./-]*$/;
const maxLength = 1_000;

/** Returns null for any other line. */
export function readStreamLine(typed: string): StreamLine | null {
  if (typed.length > maxLength) return null;
  const text = typed.trim().replace(/^(?:(?:\$|\/[\w-]+|kubectl|kc?|oc) +)+/i, "");
  const ending = endingPattern.exec(text)?.[0] ?? "";
  const scanned = scanShellLine(text.slice(0, text.length - ending.length));
  return isRefusal(scanned) ? null : readStreamWords(scanned.words, { ending, shellSyntax: scanned.shellSyntax });
}

/** For a line that a shell has split already, without its program. */
export function readStreamWords(
  words: readonly string[],
  { ending = "", shellSyntax = null }: { readonly ending?: string; readonly shellSyntax?: string | null } = {},
): StreamLine | null {
  const dashesAt = words.includes("--") ? words.indexOf("--") : words.length;
  const { place, flags, others, unknown } = sortWords(words.slice(0, dashesAt));
  const [first = "", ...operands] = others;
  const verb = streamVerbs.find((name) => name === first.toLowerCase());
  if (verb === undefined || operands.length === 0) return null;
  // kubectl no longer takes a command without the dashes.
  const command = [...(verb === "exec" ? operands.splice(1) : []), ...words.slice(dashesAt + 1)];
  const isPlainCopy = verb === "cp" && words.every((word) => homePath.test(word) || /^[\w=:./-]+$/.test(word));
  return {
    verb,
    namespace: place.get("-n") ?? null,
    context: place.get("--context") ?? null,
    cluster: place.get("--cluster") ?? null,
    flags,
    operands,
    command,
    ending,
    unsupported: (isPlainCopy ? null : shellSyntax) ?? unknown[0] ?? null,
  };
}

function sortWords(words: readonly string[]) {
  const place = new Map<string, string>();
  const flags: string[] = [];
  const others: string[] = [];
  const unknown: string[] = [];
  const left = [...words];
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    const [, name, joined] = /^(--[^=]+|-.)=?(.+)?$/s.exec(word) ?? [];
    if (name === undefined) others.push(word);
    else if (switchFlag.test(word)) flags.push(word);
    else if (placeFlag.test(name)) place.set(name.replace("--namespace", "-n"), joined ?? left.shift() ?? "");
    else if (valueFlag.test(name)) flags.push(name, joined ?? left.shift() ?? "");
    else unknown.push(`“${name}”`);
  }
  return { place, flags, others, unknown };
}

/** Reads `grant --run`. */
export function readRunFlag(text: string): StreamLine | Refusal {
  const line = readStreamLine(text);
  const hint = "Leave it out. Or send the kubectl line alone, and the bot fills in the request.";
  if (line === null) return refuse("bad-argument", `--run takes a line of kubectl ${streamVerbs.join(", ")}.`, hint);
  const extra = line.unsupported ?? (line.cluster === null ? null : "“--cluster”");
  if (extra !== null) return refuse("bad-argument", `The line of --run can't have ${extra}.`, hint);
  return checkCommandWords(listWords(line)) ?? { ...line, namespace: findRemote(line)?.namespace ?? line.namespace };
}

/** Finds the operand that names the pod or its workload. For `cp`, that is `[NAMESPACE/]POD:PATH`. */
export function findRemote({ verb, operands }: StreamLine) {
  if (verb !== "cp") return { at: 0, namespace: null, target: operands[0] ?? "", path: "" };
  const remote = /^(?:([a-z\d-]+)\/)?([^/:.][^/:]+)(:.*)$/s;
  const at = operands.findIndex((word) => remote.test(word));
  const [, namespace = null, target, path = ""] = remote.exec(operands[at] ?? "") ?? [];
  return target === undefined ? null : { at, namespace, target, path };
}

function listWords({ context, namespace, verb, flags, operands, command }: StreamLine): readonly string[] {
  return [
    ...(context === null ? [] : ["--context", context]),
    ...(namespace === null ? [] : ["-n", namespace]),
    verb,
    ...flags,
    ...operands,
    ...(command.length === 0 ? [] : ["--", ...command]),
  ];
}

const formatWord = ({ verb }: StreamLine, word: string): string =>
  verb === "cp" && homePath.test(word) ? word : formatShellWord(word, 1);

/** A token's kubeconfig has only one context. */
export function formatStreamLine(line: StreamLine, namespace: string | null, kubeconfig: string | null = null): string {
  const words = [
    "kubectl",
    ...(kubeconfig === null ? [] : ["--kubeconfig", kubeconfig]),
    ...listWords({
      ...line,
      namespace: line.namespace ?? namespace,
      context: kubeconfig === null ? line.context : null,
    }),
  ];
  return `${words.map((word) => formatWord(line, word)).join(" ")}${line.ending}`;
}

/** Spells the value of `--run`. It stands in double quotes, so it has none itself. */
export function spellRunFlag(line: StreamLine): string {
  const words = listWords(line).map((word) =>
    /["'`|]/.test(word) || isFragile(word)
      ? withEscapes(word).replaceAll('"', "\\x22").replaceAll("|", "\\x7c")
      : formatWord(line, word),
  );
  return `${words.join(" ")}${line.ending}`;
}
