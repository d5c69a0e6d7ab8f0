// Parses the steps of `npm run say`.
import type { Where } from "../cluster/objects.ts";
import type { User } from "../slack/records.ts";
import { defaultUsers } from "../slack/seed.ts";

export interface InputFile {
  /** As it was typed. */
  readonly name: string;
  readonly path: string;
  readonly content: string;
}

interface Line {
  readonly user: User;
  readonly channel: string;
  readonly text: string;
}

export interface Vote extends Line {
  readonly kind: "vote";
  readonly choice: "approve" | "deny";
  readonly requestId: string | null;
  readonly reason: string | null;
}

export interface Typed extends Line {
  readonly kind: "command" | "mention" | "reply";
  /** For a reply: a part of the text of the thread's first message. "" for the newest. */
  readonly thread?: string;
  /** For a mention: the words before it. `text` is what follows it. */
  readonly before?: string;
  readonly file: InputFile | null;
}

export type Step =
  | Typed
  | Vote
  | { readonly kind: "press"; readonly user: User; readonly label: string }
  | { readonly kind: "new-request"; readonly user: User }
  | { readonly kind: "options"; readonly user: User; readonly field: string; readonly query: string }
  | { readonly kind: "submit" | "pick"; readonly user: User; readonly fields: Readonly<Record<string, string>> }
  | { readonly kind: "wait"; readonly seconds: number }
  | { readonly kind: "show-channel"; readonly channel: string }
  | { readonly kind: "show-object"; readonly where: Where };

export const people: readonly User[] = defaultUsers.filter((user) => user.onPage);

const maxWaitSeconds = 3_600;
/** A line that begins with a slash command is no message, whomever it names. */
const mention = /^(?!\/)(.*?)(?<![\w/.])@countersign(?![\w.-])\s*(.*)$/s;
/** A query may compare with "<", so a file has a known ending or begins as a path does. */
const withFile = /^(.*)\s<\s*(\S+\.(?:ya?ml|json|properties|conf|ini|toml|xml|txt|sh|sql)|\.{0,2}\/\S+)$/s;

/** Throws a sentence that says what is wrong and what would be right. */
export function parseStep(step: string, readFile: (name: string) => InputFile): Step {
  const [word, ...rest] = step.trim().split(/\s+/);
  if (word === "wait") return parseWait(rest.join(" "));
  if (word === "show") return parseShow(rest.join(" "));
  const [, name, channel = "#general", text = ""] = /^(\w+)(?: in (#[\w-]+))?:\s*(.*)$/s.exec(step.trim()) ?? [];
  if (name === undefined) throw new Error('This is no step. Write "PERSON: TEXT" in quotes, as in "ana: status".');
  const user = people.find((person) => person.name === name.toLowerCase());
  if (user === undefined)
    throw new Error(`Nobody is called ${name}. The people are ${people.map((person) => person.name).join(", ")}.`);
  if (text === "") throw new Error(`${name} says nothing. Add a command, as in "${name}: help".`);
  return parseLine({ user, channel, text }, readFile);
}

function parseLine(line: Line, readFile: (name: string) => InputFile): Step {
  const [, word, rest = ""] = /^(\S+)\s*(.*)$/s.exec(line.text) ?? [];
  if (word === "approve" || word === "deny") return parseVote(line, word, rest);
  if (word === "submit" || word === "pick") return { kind: word, user: line.user, fields: parseFields(rest) };
  if (word === "shortcut" && rest === "") return { kind: "new-request", user: line.user };
  if (word === "options") {
    const [field = "", ...query] = rest.split(" ");
    return { kind: "options", user: line.user, field, query: query.join(" ") };
  }
  if (word === "press" && rest === "") throw new Error('Name the button, as in "ana: press Run again".');
  if (word === "press") return { kind: "press", user: line.user, label: rest };
  if (word === "reply") return parseReply(line, rest);

  const [, text = line.text, name] = withFile.exec(line.text) ?? [];
  const file = name === undefined ? null : readFile(name);
  const [, before, after = ""] = mention.exec(text) ?? [];
  if (before === undefined) return { ...line, kind: "command", text, file };
  return { ...line, kind: "mention", before, text: after, file };
}

function parseReply(line: Line, rest: string): Typed {
  const [, thread = "", text] = /^(?:to (.+?) )?(!.+)$/s.exec(rest) ?? [];
  if (text === undefined) throw new Error(`Write "${line.user.name}: reply [to WORDS] !COMMAND".`);
  return { ...line, kind: "reply", thread, text, file: null };
}

function parseVote(line: Line, choice: Vote["choice"], rest: string): Vote {
  const found = /^(r-[0-9a-z]+)?\s*(?:because\s+(.+))?$/s.exec(rest);
  if (found === null) throw new Error(`Write "${line.user.name}: ${choice} [ID] [because REASON]".`);
  return { ...line, kind: "vote", choice, requestId: found[1] ?? null, reason: found[2] ?? null };
}

function parseFields(text: string): Readonly<Record<string, string>> {
  const pairs = text === "" ? [] : text.split(/;\s*(?=[\w:-]+=)/);
  return Object.fromEntries(
    pairs.map((pair) => {
      const [, field, value = ""] = /^([\w:-]+)=(.*)$/s.exec(pair) ?? [];
      if (field === undefined) throw new Error('Write the fields as "submit FIELD=VALUE; FIELD=VALUE".');
      return [field, value];
    }),
  );
}

function parseWait(text: string): Step {
  const seconds = Number(text);
  if (seconds > 0 && seconds <= maxWaitSeconds) return { kind: "wait", seconds };
  throw new Error(`Write "wait SECONDS", with at most ${maxWaitSeconds} seconds.`);
}

function parseShow(text: string): Step {
  if (/^#[\w-]+$/.test(text)) return { kind: "show-channel", channel: text };
  const [, kind, namespace = "", name] = /^(\w+)\/(?:([^/\s]+)\/)?([^/\s]+)$/.exec(text) ?? [];
  if (kind !== undefined && name !== undefined) return { kind: "show-object", where: { kind, namespace, name } };
  throw new Error('Write "show #CHANNEL" or "show KIND/NAMESPACE/NAME", as in "show Deployment/shop/checkout".');
}
