// Translates a command line of kubectl, oc, helm, argocd, flux or gh into the bot's command.

import type { HintPart } from "../../../core/hint.ts";
import { isOneEditApart } from "../../../core/text/nearest.ts";
import type { AnyAction } from "../../../core/verbs/action.ts";
import type { Verbs } from "../../../dispatch/resolve/parsed.ts";
import { type Account, accountFor, flagsOf, type LeftOut, type Match } from "./account.ts";
import { argocd } from "./argocd.ts";
import { flux } from "./flux.ts";
import { gh } from "./gh.ts";
import { helm } from "./helm.ts";
import { kubectl } from "./kubectl.ts";
import {
  firstWord,
  formatCommand,
  type Line,
  readLine,
  type SideEffect,
  type Tool,
  type WorkloadFilter,
} from "./line.ts";
import { needsLocalFiles } from "./local-files.ts";
import { oc } from "./oc.ts";

export interface Translated {
  readonly command: string;
  /** What the command leaves out or does differently. "" if it does exactly what the line says. */
  readonly note: string;
  /** Nothing is left out, and the note need not stop the command. */
  readonly isRemark?: boolean | undefined;
  /** The bot can't do it, and the command is only the nearest thing. */
  readonly isInstead: boolean;
  /** Follows the note if the bot can't do it. */
  readonly advice?: HintPart | undefined;
  /** The command's target is an app. It must be replaced by the app's workload that fits this. */
  readonly workload?: WorkloadFilter | undefined;
  readonly isFinal?: true | undefined;
  /** It needs files, which `countersign ops` reads. */
  readonly worksInTerminal?: boolean | undefined;
  /** A change to offer below the read's answer. */
  readonly sideEffect?: SideEffect | undefined;
}

/** `oc` is one of kubectl's names too, so it comes first. */
export const tools = [oc, kubectl, helm, argocd, flux, gh];

export const findTool = (word: string): Tool | undefined =>
  tools.find(({ names }) => names.includes(word.toLowerCase()));

/** The command is built once more for each word. */
const maxWords = 300;

/** kubectl's verbs that are not ordinary English, and so need no `kubectl` before them. */
const kubectlVerbs =
  /^(?:rollout \w+|auth \S+|argo rollouts|config \w+-\w+|(?:exec|attach|port-forward|cluster-info|edit|patch|annotate|taint)\b)/;

/** These beginnings belong to one tool, so people leave its name out. */
const impliedTools: readonly (readonly [RegExp, string])[] = [
  // Several names, none of which can be a word of a sentence.
  [
    /^(?:get|describe|top) (?:po|pods?|nodes?|deploy(?:ments?)?|sts|svc|cm|pvc|jobs?)(?: [a-z\d]+-[\w.-]+){2,}$/,
    "kubectl",
  ],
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
export function translate(all: readonly string[], verbs: Verbs, now?: number): Translated | null {
  const because = all.findIndex((word) => word.toLowerCase() === "because");
  const [args, reason] = because === -1 ? [all, []] : [all.slice(0, because), all.slice(because)];
  const text = args.join(" ").toLowerCase();
  if (args.length > maxWords) return null;
  const implied = impliedTools.find(([start]) => start.test(text))?.[1];
  if (implied !== undefined) return translate([implied, ...all], verbs, now);
  const namedTool = text.startsWith("argo rollouts") ? undefined : findTool(text.split(" ")[0] ?? "");
  if (namedTool === undefined && !kubectlVerbs.test(text) && !/ --?[a-z]/.test(text)) return null;
  const tool = namedTool ?? kubectl;
  const typed = args.slice(namedTool === undefined ? 0 : 1);
  for (const translation of tool.translations) {
    const match = matchLine(typed, { tool, translation, now, namesTool: namedTool !== undefined }, verbs);
    if (match === null) continue;
    const { command, action } = match;
    // Without `kubectl` before them, `run` and `create` are not kubectl's.
    if (translation.instead !== undefined && namedTool === undefined && !kubectlVerbs.test(text)) return null;
    const { instead, advice, isFinal } = translation;
    // A local chart is declined in a terminal too.
    const worksInTerminal = needsLocalFiles(typed, tool) && (tool !== helm || instead === undefined);
    if (instead !== undefined) return { command, note: instead, isInstead: true, advice, isFinal, worksInTerminal };
    const account = accountFor(match);
    // Without the tool's name, an unknown flag is more likely a typo, and a spare word part of a sentence.
    if (namedTool === undefined && !account.leftOut.every(isKubectlHabit)) return null;
    // A spare word may name another object, so not even a dry run would show the change.
    if (action.kind !== "read" && account.leftOut.some(({ kind }) => kind === "word")) continue;
    return { ...withAccount(match, account, reason), worksInTerminal };
  }
  return /^(?:kubectl|oc) /.test(text) ? checkKnownCommand(typed, tool, verbs) : null;
}

/** Keeps the line of a plugin, such as `kubectl cnpg restart db`, from being read as an English phrase. */
function checkKnownCommand(typed: readonly string[], tool: Tool, verbs: Verbs): Translated | null {
  const word = firstWord(typed, tool);
  // The parser takes any of the bot's verbs after `kubectl`.
  const starts = [
    ...(tool === kubectl ? verbs.keys() : []),
    ...tool.translations.map((translation) => translation.typed),
  ];
  const known = starts.flatMap((start) => start.split(" ", 1).join().split("|"));
  if (!/^[a-z-]+$/.test(word) || known.some((other) => other === word || isOneEditApart(word, other))) return null;
  return { command: "help", note: `The bot can't run “${tool.names[0]} ${word}”.`, isInstead: true, isFinal: true };
}

function matchLine(
  typed: readonly string[],
  { tool, translation, ...context }: Pick<Match, "tool" | "translation"> & Pick<Line, "now" | "namesTool">,
  verbs: Verbs,
): Match | null {
  const read = readLine(typed, tool, translation);
  const line = read && { ...read, ...context };
  const command = line && formatCommand(translation, line);
  const action = command === null ? undefined : findAction(command, verbs);
  if (line === null || command === null || action === undefined) return null;
  // The bot's own flags may follow a pasted line. Only now is it known which of them take a value.
  const own = flagsOf(action);
  const [cut] = line.flags.find(([name, value]) => value === null && own.get(name) === "value") ?? [];
  if (cut === undefined || translation.switches?.split(" ").includes(cut))
    return { tool, translation, line, command, action };
  return matchLine(
    typed,
    { tool: { ...tool, valueFlags: `${tool.valueFlags} ${cut}` }, translation, ...context },
    verbs,
  );
}

const isKubectlHabit = ({ kind, text }: LeftOut): boolean =>
  kind === "harmless" ||
  /^(?:-[fAl]|--(?:follow|dry-run|field-selector|sort-by|show-labels|timestamps|prefix|all-\w+)|\|)(?![\w-])/.test(
    text,
  );

/** A value may be secret, and does not belong in a button. */
const withoutValue = ({ text }: LeftOut): string => /^--?\w[\w-]*(?:=false$)?/.exec(text)?.[0] ?? "...";

export function withAccount(
  { command, action, translation, line }: Match,
  { flags, leftOut }: Account,
  reason: readonly string[],
): Translated {
  const isChange = action.kind === "change";
  const lacking = isChange ? leftOut.filter(({ kind }) => kind !== "harmless").map(withoutValue) : [];
  const reminder = lacking.length === 0 ? [] : [`--left-out=${[...new Set(lacking)].join(",")}`];
  // The flag may have meant “only these” or “not yet”, so no command that takes effect is offered.
  const isDry = lacking.length > 0 && ![...command.split(" "), ...flags].includes("--dry-run");
  const texts = [...leftOut.map(({ text }) => text), ...(isChange || reason.length === 0 ? [] : [reason.join(" ")])];
  const named = texts.map((text) => `“${text.replaceAll("`", "'")}”`).join(", ");
  const notes = [
    named && `Left out: ${named}.`,
    isDry && "That may make it another change, so this is only a dry run.",
    typeof translation.note === "function" ? translation.note(line) : translation.note,
  ];
  return {
    command: [command, ...flags, ...reminder, ...(isDry ? ["--dry-run"] : []), ...(isChange ? reason : [])].join(" "),
    note: notes.filter((note) => note).join(" "),
    isRemark: translation.isRemark === true && texts.length === 0,
    isInstead: false,
    workload: translation.workload?.(line),
    sideEffect: inSamePlace(translation.sideEffect?.(line) ?? null, flags),
  };
}

function inSamePlace(change: SideEffect | null, flags: readonly string[]): SideEffect | undefined {
  if (change === null) return undefined;
  const place = flags.filter((flag) => /^(?:-n|--namespace|--cluster) /.test(flag));
  return { ...change, command: [change.command, ...place].join(" ") };
}

export function findAction(command: string, verbs: Verbs): AnyAction | undefined {
  const words = command.split(" ");
  return verbs.get(words.slice(0, 2).join(" ")) ?? verbs.get(words[0] ?? "");
}
