// Formats a parsed command back into the text that a person would type.

import { enrolVerb } from "../../core/records/enrolment.ts";
import type { Request } from "../../core/records/request.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { verbWord } from "../../core/verbs/verb-aliases.ts";
import type { Parsed } from "./parsed.ts";

interface Extras {
  readonly reason?: string | null;
  readonly keepsReason?: boolean;
  readonly dryRun?: boolean;
  readonly leftOutFlags?: string | undefined;
  readonly share?: boolean;
  /** The default for targets that name no place. */
  readonly place?: { readonly cluster: string | null; readonly namespace: string | null };
}

/** Formats the command as a person would type it, for a choice or a button. */
export function commandText(action: AnyAction, typed: Readonly<Record<string, string>>, more: Extras = {}): string {
  const words = [verbWord(action.name)];
  const shown = action.attachment?.withoutText(typed) ?? typed;
  const last: string[] = [];

  for (const [key, param] of Object.entries(action.params)) {
    const value = shown[key];
    // A field of a form may hold a right, such as the token of its own submission.
    if (value === undefined || param.place === "document" || param.place === "field") continue;

    if (param.after !== undefined) words.push(param.after);
    if (param.place === "verbatim") last.push("--", param.spell?.(value) ?? value);
    else words.push(formatArgument(action, { key, param, value }));
  }

  return [...words, ...commonFlags(more), ...reasonWords(action, more), ...last].join(" ").trim();
}

interface Argument {
  readonly key: string;
  readonly param: AnyAction["params"][string];
  readonly value: string;
}

function formatArgument(action: AnyAction, { key, param, value }: Argument): string {
  if (param.place === "switch") return `--${flagName(key)}`;
  if (param.place === "flag" && param.after === undefined)
    return `--${flagName(key)} ${(param.spell ?? quoted)(value)}`;
  if (param.place === "rest") return needsQuotes(action, key, value) ? inQuotes(value) : value;
  return quoted(value);
}

/** The flags that are no parameter of the verb. */
function commonFlags(more: Extras): readonly string[] {
  const { cluster = null, namespace = null } = more.place ?? {};
  const words: string[] = [];

  if (cluster !== null) words.push("--cluster", quoted(cluster));
  if (namespace !== null) words.push("-n", quoted(namespace));
  if (more.leftOutFlags) words.push(`--left-out=${quoted(more.leftOutFlags)}`);
  if (more.dryRun === true) words.push("--dry-run");
  if (more.keepsReason === true) words.push("--keep-reason");
  if (more.share === true) words.push("--share");
  return words;
}

function reasonWords(action: AnyAction, { reason = null }: Extras): readonly string[] {
  if (reason === null) return [];
  return ["because", verbatimParam(action) === undefined ? reason : withoutDashes(reason)];
}

/** The parameter that takes the text after `--`, if the verb has one. */
export const verbatimParam = ({ params }: AnyAction): string | undefined =>
  Object.keys(params).find((key) => params[key]?.place === "verbatim");

export const hasVerbatimText = ({ action, typed }: Pick<Parsed, "action" | "typed">): boolean =>
  typed[verbatimParam(action) ?? ""] !== undefined;

/** Dashes in a reason would begin the text after it, and a backtick would begin code. */
const withoutDashes = (reason: string): string =>
  reason.replaceAll("`", "").replaceAll(/(?<!\S)(?:--|[—–―])(?!\S)/g, "-");

/** Returns the hint that says how to request the same again. */
export function formatRequestAgainHint(
  verbs: ReadonlyMap<string, AnyAction>,
  { invocation, reason, requester }: Pick<Request, "invocation" | "reason" | "requester">,
): string {
  if (invocation.verb === enrolVerb) return "To make a new passkey: `/ops passkey add`";
  const action = verbs.get(invocation.verb);
  if (action === undefined) return "List of commands: `/ops help`";
  // An agent's reason would become the person's own.
  const why = reason === null || requester.agent !== undefined || /[`\n]/.test(reason) ? "REASON" : reason;
  const command = commandText(action, invocation.args, { reason: why });
  // Slack would cut a longer one, such as a command with a whole file as a value.
  return command.length > 2_000 ? "Request it again as before." : `To request it again: \`/ops ${command}\``;
}

/** The tokenizer refuses such a word, as `[?(@.name=="proxy")]`, unless all of it is in quotes. */
export const hasUnclosedQuote = (word: string): boolean => /[=,](["'])(?!.*\1(?:,|$))/.test(word);

function quoted(value: string): string {
  const quote = /"[ ,]/.test(value) ? "'" : '"';
  return value === "" || /^["']|[ `]/.test(value) || hasUnclosedQuote(value) ? quote + value + quote : value;
}

/** The target that may end this text, or null. */
export function trailingParam({ params }: AnyAction, text: string): string | null {
  return Object.entries(params).find(([, { target }]) => target?.endsText === text)?.[0] ?? null;
}

const needsQuotes = (action: AnyAction, key: string, text: string): boolean =>
  trailingParam(action, key) !== null || (action.params[key]?.isProse === true && /(?<!\S)--[a-z]|^inc-\d/i.test(text));

/** Quotes the text, so that it is parsed as the same text again. */
export function inQuotes(text: string): string {
  const quote = ['"', "'", "`"].find((mark) => !text.includes(mark)) ?? "";
  return `${quote}${text}${quote}`;
}

export function flagName(key: string): string {
  return key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** The parameter that takes the pairs, or null. */
export const keyValuesParam = ({ params }: AnyAction): string | null =>
  Object.keys(params).find((key) => params[key]?.isKeyValues === true) ?? null;
