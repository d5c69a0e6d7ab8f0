// Types a table of phrases into the whole demo, and compares what the bot makes of each with what was meant.
import { readFileSync } from "node:fs";
import { verbs } from "../../src/commands/index.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { parseDuration } from "../../src/core/time/duration.ts";
import { parse } from "../../src/language/parse/parse.ts";
import { messageText } from "../support/chat.ts";
import { ana, type BotEnv, ben } from "../support/test-env.ts";

export interface Row {
  readonly phrase: string;
  /** Each is right. `none`: it is right to offer no change. */
  readonly meant: readonly string[];
}

/** Slack turns a mention into the person's id. */
const withIds = (text: string): string => text.replaceAll(/(?<!\S)@[a-z]+\b/gi, `<@${ben}>`);

export function readTable(file: string | URL): readonly Row[] {
  const [, ...lines] = readFileSync(file, "utf8").trimEnd().split("\n");
  return lines.map((line) => {
    const [phrase = "", meant = ""] = withIds(line.replace("\t", " \t")).split(" \t");
    return { phrase, meant: meant.split("\t")[0]?.split(" | ") ?? [] };
  });
}

export interface Outcome {
  readonly how: "as typed" | "ran" | "offered" | "named as a typo" | "nothing";
  readonly commands: readonly string[];
  readonly text: string;
  readonly isRefused?: boolean;
}

export async function outcomeOf(
  { slack }: Pick<BotEnv, "slack">,
  phrase: string,
  channel = "#general",
): Promise<Outcome> {
  while (slack.modalsOf(ana).length > 0) await slack.as(ana).closeModal();
  const before = slack.ephemerals(ana).length;
  await slack.as(ana).command(channel, "/ops", phrase);
  const final = () =>
    slack
      .ephemerals(ana)
      .slice(before)
      .find(({ text }) => !/takes a little longer|^Still waiting for/.test(text));
  const answer = await slack.waitUntil(() => final() ?? slack.openModalOf(ana), `an answer to ${phrase}`, 60_000);
  if (!("blocks" in answer)) return { how: "as typed", commands: [phrase], text: "(a form)" };
  const text = messageText(answer);
  const shown = [...text.matchAll(/^\/ops (.+)$/gm)].map(([, command]) => command ?? "");
  const pressed = [...JSON.stringify(answer.blocks).matchAll(/"value":("(?:[^"\\]|\\.)*")/g)].map(([, value]) =>
    JSON.parse(value ?? ""),
  );
  const isRefused = /no_entry|⛔/.test(JSON.stringify(answer.blocks[0]));
  if (
    answer.blocks[0]?.type === "context" &&
    messageText({ text: "", blocks: answer.blocks.slice(0, 1) }).includes("/ops ")
  )
    return { how: "ran", commands: shown.slice(0, 1), text };
  const readAs = /That was read as\s+\/ops (.+)/.exec(text)?.[1];
  if (readAs !== undefined) return { how: "ran", commands: [readAs], text };
  if (
    /^(Did you mean|That can mean|The bot can't|Chat (has|opens) no|Here such|Of GitHub|Syncing an)/.test(answer.text)
  )
    return { how: "offered", commands: pressed, text };
  if (/If it has a typo/.test(text) || (isRefused && /Did you mean/.test(text) && pressed.length === 0))
    return { how: "named as a typo", commands: shown, text };
  if (isRefused && /Did you mean/.test(text) && pressed.length > 0) return { how: "offered", commands: pressed, text };
  if (/^(?:I didn't understand|That reads as)/.test(answer.text))
    return { how: pressed.length > 0 ? "offered" : "nothing", commands: pressed, text };
  const isNotUnderstood = isRefusal(parse(phrase, verbs)) && isRefused;
  if (isNotUnderstood) return { how: "nothing", commands: [], text, isRefused };
  return { how: "as typed", commands: [phrase], text, isRefused };
}

const places = ["cluster", "namespace", "allNamespaces", "ignoreDaemonsets"];

const shortKinds = {
  po: "pod",
  cj: "cronjob",
  svc: "service",
  no: "node",
  ns: "namespace",
  deploy: "deployment",
  sts: "statefulset",
  cm: "configmap",
  ing: "ingres",
};
const kindOf = (text: string): string =>
  shortKinds[text] ??
  text
    .replace(/(es|s)$/, "")
    .replace(/^(nod|servic|namespac)$/, "$1e")
    .replace("ingress", "ingres");

/** The verb and its arguments, with names in their short form. */
function essence(command: string): { verb: string; isRead: boolean; args: Record<string, string> } | null {
  const parsed = parse(command, verbs);
  if (isRefusal(parsed)) return null;
  const { action, dryRun, namespace } = parsed;
  // `events -n shop` is `events shop`.
  const typed = { ...(namespace !== null && "target" in action.params && { target: namespace }), ...parsed.typed };
  const args = Object.entries(typed).flatMap(([key, text]) => {
    const param = action.params[key];
    if (places.includes(key) || param?.isProse || param?.usage === "REASON") return [];
    if (key === "kind" || key === "what") return [[key, kindOf(text)]];
    const short = param?.target === undefined ? text : text.replace(/\/$/, "").replace(/^.*[:/]/, "");
    return short === "" && param?.target !== undefined
      ? []
      : [[key, String(parseDuration(short) ?? short).toLowerCase()]];
  });
  return {
    verb: action.name,
    isRead: action.kind === "read",
    args: { ...Object.fromEntries(args), ...(dryRun && { dryRun: "" }) },
  };
}

/** A change has exactly the arguments that were meant. With less, a form asks for the rest. A read may have more, such as a time that the phrase gives. */
function isSame(command: string, meant: string, orLess?: "or less"): boolean {
  const [got, wanted] = [essence(command), essence(meant)];
  if (got === null || wanted === null || got.verb !== wanted.verb) return false;
  const keys = Object.keys(got.isRead ? wanted.args : { ...(!orLess && wanted.args), ...got.args });
  return keys.every((key) => got.args[key] === wanted.args[key]);
}

export function judge({ meant }: Row, { how, commands, text }: Outcome): "right" | "missed" | "wrong change" {
  const isRefused = how === "as typed" && !/\br-\w{7}\b|\binc-\d|\(a form\)/.test(text);
  const changes = isRefused ? [] : commands.filter((command) => essence(command)?.isRead === false);
  if (changes.some((command) => !meant.some((one) => isSame(command, one, "or less")))) return "wrong change";
  const [first = ""] = commands;
  return meant.some((one) => (one === "none" ? changes.length === 0 : isSame(first, one))) ? "right" : "missed";
}

export function isChange(command: string): boolean {
  return essence(command)?.isRead === false;
}

/** The changes on an answer's buttons, and those that a refusal spells out, other than examples and usages. */
export function suggestedChanges({ how, commands, text, isRefused }: Outcome): readonly string[] {
  const hinted = isRefused ? (text.match(/(?<=(?<![Ee]xample:\s*)^\/ops )(?!.*\b[A-Z]{3,}\b).+$/gm) ?? []) : [];
  return [...(how === "as typed" ? [] : commands), ...hinted].filter(isChange);
}
