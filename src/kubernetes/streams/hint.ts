// Words the refusal of exec, attach, port-forward and proxy, both for the webhook and as CEL for the admission policy.
// It repeats only what the caller sent, so it reveals nothing.

import { formatShellWords } from "../../core/verbs/shell-words.ts";

/** The subresources of a pod that open a connection into it. */
export const podStreams = ["exec", "attach", "portforward", "proxy"] as const;

/** A connection into a pod, as admission sees it. */
export interface PodStream {
  readonly cluster: string;
  readonly namespace: string;
  /** For a proxy this may be `SCHEME:NAME:PORT`. */
  readonly pod: string;
  readonly subresource: string;
  readonly container: string;
  readonly command: readonly string[];
  readonly stdin: boolean;
  readonly tty: boolean;
}

type HintParts = Record<"slash" | "cluster" | "namespace" | "pod" | "containerFlag" | "words", string>;

function hints({ slash, cluster, namespace, pod, containerFlag, words }: HintParts) {
  const target = `${cluster}:${namespace}/pod/${pod}`;
  return {
    exec: `Commands in pods here must be approved in Slack. Type ${slash} exec ${target}${containerFlag} -- ${words}`,
    attach: `Attaching to pods here is refused. For the output, type in Slack: ${slash} logs ${target}${containerFlag}`,
    other: `Connections to pods here are refused. To test one, type in Slack: ${slash} reach FROM TO:PORT`,
  };
}

/** Printable ASCII without the single quote, so that single quotes around a word keep it as it is. */
const spellable = "^[ -&(-~]*$";
const maxLength = 500;
const placeholder = "COMMAND";

/** The bot gives no terminal and no typed input, so an interactive command would not work there. */
function spellCommand({ command, stdin, tty }: PodStream): string {
  if (stdin || tty || command.length === 0 || command.join(" ").length > maxLength) return placeholder;
  return command.every((word) => new RegExp(spellable).test(word)) ? formatShellWords(command) : placeholder;
}

/** Only the webhook can let a grant's holder pass, so only its refusal offers a grant. */
export function formatStreamRefusal(slash: string, stream: PodStream): string {
  const { cluster, namespace, pod, container, subresource } = stream;
  const containerFlag = container === "" ? "" : ` --container ${container}`;
  const all = hints({ slash, cluster, namespace, pod, containerFlag, words: spellCommand(stream) });
  const hint = subresource === "exec" || subresource === "attach" ? all[subresource] : all.other;
  return `${hint}\nOr request temporary access: ${slash} grant me ROLE on ${cluster}:${namespace}/ for 1h because REASON`;
}

const quoted = JSON.stringify;
/** CEL for a word `w` that needs no quotes. The bot would ask whether an unquoted `because` or `--dry-run` is its own. */
const isPlainWord = 'w.matches("^[A-Za-z0-9_@%+=:,./-]+$") && !w.matches("(?i)^(because|--dry-run(=.*)?)$")';

/** Returns the CEL variables that build the same text. The last one is `hint`. */
export function streamHintVariables(slash: string, cluster: string): Readonly<Record<string, string>> {
  const all = hints({
    slash,
    cluster,
    namespace: "{request.namespace}",
    pod: "{request.name}",
    containerFlag: "{variables.containerFlag}",
    words: "{variables.words}",
  });
  const toCel = (text: string) => quoted(text).replace(/\{(\w+\.\w+)\}/g, '" + $1 + "');
  return {
    containerFlag: 'has(object.container) ? " --container " + string(object.container) : ""',
    isSpellable: [
      "!(has(object.stdin) && object.stdin) && !(has(object.tty) && object.tty)",
      "has(object.command) && object.command != null",
      `size(object.command) > 0 && size(object.command.join(" ")) <= ${maxLength}`,
      `object.command.all(w, w.matches(${quoted(spellable)}))`,
    ].join(" && "),
    words: `variables.isSpellable ? object.command.map(w, ${isPlainWord} ? string(w) : "'" + string(w) + "'").join(" ") : ${quoted(placeholder)}`,
    hint: `request.subResource == "exec" ? ${toCel(all.exec)} : request.subResource == "attach" ? ${toCel(all.attach)} : ${toCel(all.other)}`,
  };
}
