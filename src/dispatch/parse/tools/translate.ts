// Translates a command line of kubectl, helm, argocd, flux or gh into the bot's command.

import type { AnyAction } from "../../../core/verbs/action.ts";
import { flagName } from "../command-text.ts";
import type { Verbs } from "../parsed.ts";
import { commonFlags } from "../usage.ts";
import { argocd, flux, gh, helm } from "./delivery.ts";
import { kubectl } from "./kubectl.ts";
import { type Line, readLine, type Tool, type Translation } from "./line.ts";

export interface Translated {
  readonly command: string;
  /** What the command leaves out or does differently. "" if it does exactly what the line says. */
  readonly note: string;
  /** The bot can't do it, and the command is only the nearest thing. */
  readonly isInstead: boolean;
}

const tools = [kubectl, helm, argocd, flux, gh];

/** kubectl's verbs that are not ordinary English, and so need no `kubectl` before them. */
const kubectlVerbs =
  /^(?:rollout \w+|auth \S+|argo rollouts|config \w+-\w+|(?:exec|attach|port-forward|cluster-info|edit|patch|annotate|taint)\b)/;

/** These beginnings belong to one tool, so people leave its name out. */
const impliedTools: readonly (readonly [RegExp, string])[] = [
  [/^app (?:sync|get|list|diff|history|wait)\b/, "argocd"],
  [/^run (?:list$|(?:view|watch|rerun|cancel) \d)/, "gh"],
  [/^(?:reconcile|suspend|resume) (?:kustomization|ks|helmrelease|hr) /, "flux"],
];

/** The first words of `kubectlVerbs` and `impliedTools`. */
const impliedWords =
  /^(?:rollout|auth|config|exec|attach|port-forward|cluster-info|edit|patch|annotate|taint|app|run|reconcile|suspend|resume)$/;

/** Whether a line of one of these tools can begin with this word. */
export const isToolWord = (word: string): boolean =>
  impliedWords.test(word) || tools.some(({ names }) => names.includes(word));

/** Returns null if the words are not a command line of these tools, or if no single command matches it. */
export function translate(all: readonly string[], verbs: Verbs): Translated | null {
  const because = all.findIndex((word) => word.toLowerCase() === "because");
  const [args, reason] = because === -1 ? [all, []] : [all.slice(0, because), all.slice(because)];
  const text = args.join(" ").toLowerCase();
  const implied = impliedTools.find(([start]) => start.test(text))?.[1];
  if (implied !== undefined) return translate([implied, ...all], verbs);
  const namedTool = text.startsWith("argo rollouts")
    ? undefined
    : tools.find(({ names }) => names.includes(text.split(" ")[0] ?? ""));
  if (namedTool === undefined && !kubectlVerbs.test(text) && !/ --?[a-z]/.test(text)) return null;
  const tool = namedTool ?? kubectl;
  const line = readLine(args.slice(namedTool === undefined ? 0 : 1), tool);
  for (const translation of tool.translations) {
    const command = formatCommand(translation, line);
    const action = command === null ? undefined : findAction(command, verbs);
    if (command === null || action === undefined) continue;
    // Without `kubectl` before them, `run` and `create` are not kubectl's.
    if (translation.instead !== undefined && namedTool === undefined && !kubectlVerbs.test(text)) return null;
    if (translation.instead !== undefined) return { command, note: translation.instead, isInstead: true };
    const { kept, lost } = flagsFor(action, line, { ...tool, flags: { ...tool.flags, ...translation.flags } });
    // Without the tool's name, an unknown flag is more likely a typo, and its refusal helps more.
    if (namedTool === undefined && lost.some((flag) => !isKubectlFlag(flag))) return null;
    // The flag may have meant “only these” or “not yet”, so no command that takes effect is offered.
    const isDry = lost.length > 0 && action.kind === "change" && !kept.includes("--dry-run");
    const words = [command, ...kept, ...(isDry ? ["--dry-run"] : []), ...(action.kind === "change" ? reason : [])];
    return {
      command: words.join(" "),
      note: lost.length === 0 ? (translation.note ?? "") : `Left out, as the bot can't do it: ${lost.join(", ")}.`,
      isInstead: false,
    };
  }
  return null;
}

const isKubectlFlag = (flag: string): boolean => /^(?:-f|--follow|--field-selector|\|.*)$/.test(flag);

function formatCommand({ typed, command }: Translation, line: Line): string | null {
  const start = typed.split(" ");
  if (!start.every((choices, at) => choices.split("|").includes(line.words[at]?.toLowerCase() ?? ""))) return null;
  const words = line.words.slice(start.length).map(quoted);
  if (typeof command !== "string")
    return (
      command({ ...line, words })
        ?.replaceAll(/ +/g, " ")
        .trim() ?? null
    );
  // A second name would be lost.
  if (command.includes("{1}") && words.length > 1) return null;
  const slots: Readonly<Record<string, string>> = {
    "{0}": line.words[start.length - 1]?.toLowerCase() ?? "",
    "{1}": words[0] ?? "",
    "{*}": words.join(" "),
  };
  return command
    .replaceAll(/\{.\}/g, (slot) => slots[slot] ?? "")
    .replaceAll(/ +/g, " ")
    .trim();
}

const quoted = (word: string): string => (word.includes(" ") ? `"${word}"` : word);

function findAction(command: string, verbs: Verbs): AnyAction | undefined {
  const words = command.split(" ");
  return verbs.get(words.slice(0, 2).join(" ")) ?? verbs.get(words[0] ?? "");
}

function flagsFor(action: AnyAction, line: Line, tool: Tool): { kept: string[]; lost: string[] } {
  const own = Object.entries(action.params).flatMap(([key, { place }]) =>
    /flag|switch/.test(place) ? [flagName(key)] : [],
  );
  const known = new Set([...own, ...commonFlags[action.kind].map(({ name }) => name), "cluster", "namespace", "n"]);
  const [kept, lost]: [string[], string[]] = [[], []];
  for (const [name, value] of line.flags) {
    const typed = /^\W/.test(name) ? name : `${name.length === 1 ? "-" : "--"}${name}`;
    const unchanged = value === null ? typed : `${typed} {}`;
    const ours = Object.hasOwn(tool.flags, name) ? tool.flags[name] : known.has(name) ? unchanged : undefined;
    const isTaken = ours !== undefined && (!ours.startsWith("--") || known.has(/^--([\w-]+)/.exec(ours)?.[1] ?? ""));
    if (isTaken && ours !== "") kept.push(ours.replace("{}", () => quoted(value ?? "")));
    // A read without a namespace looks everywhere anyway.
    else if (!isTaken && ours !== "--all-namespaces") lost.push(typed);
  }
  return { kept, lost };
}
