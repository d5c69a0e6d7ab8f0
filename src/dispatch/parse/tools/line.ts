// Splits the command line of another tool into its words and flags, and defines how such lines are translated.

export interface Line {
  readonly words: readonly string[];
  /** Without dashes → the value, or null for a switch. */
  readonly flags: readonly (readonly [name: string, value: string | null])[];
}

export interface Translation {
  /** The words that the line begins with. Choices have `|` between them. */
  readonly typed: string;
  /** `{1}` is the first word after those, `{*}` all of them. null if the line does not fit after all. */
  readonly command: string | ((line: Line) => string | null);
  /** The tool's flag → the words to type here, in which `{}` is its value. "" if nothing is lost without it. */
  readonly flags?: Readonly<Record<string, string>>;
  /** Describes what the command does differently. */
  readonly note?: string;
  /** The bot can't do this. The sentence says so, and the command is the nearest thing. */
  readonly instead?: string;
}

export interface Tool {
  readonly names: readonly string[];
  /** Its flags that take a value, with spaces between. */
  readonly valueFlags: string;
  /** A word of its verbs → the flags that take a value only there. */
  readonly verbValueFlags?: ReadonlyMap<string, string>;
  readonly flags: Readonly<Record<string, string>>;
  /** The first that fits is taken. */
  readonly translations: readonly Translation[];
}

export const flagValue = ({ flags }: Line, ...names: string[]): string | null | undefined =>
  flags.find(([name]) => names.includes(name))?.[1];

/** Flags that make no difference here, such as those for waiting and for the format of the output. */
export const ignored = (names: string): Readonly<Record<string, string>> =>
  Object.fromEntries(names.split(" ").map((name) => [name, ""]));

export function readLine(all: readonly string[], { valueFlags, verbValueFlags }: Tool): Line {
  const ofVerb = all.flatMap((word) => verbValueFlags?.get(word) ?? []);
  const takesValue = new Set([valueFlags, ...ofVerb].join(" ").split(/\s+/));
  // In `logs -f NAME`, -f follows. Everywhere else it has a value.
  if (all.some((word) => /^logs?$/.test(word))) takesValue.delete("f");
  const end = all.findIndex((word) => ["--", "|", "&&", ";", ">"].includes(word));
  const left = all.slice(0, end === -1 ? undefined : end);
  const words: string[] = [];
  const flags: Line["flags"][number][] = [];
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    const [, long, short, joined] = /^(?:--([a-z][^=]*)|-([A-Za-z]))(?:=?(.+)|=)?$/s.exec(word) ?? [];
    const name = long ?? short;
    if (name === undefined) words.push(word);
    else if (takesValue.has(name)) flags.push([name, joined ?? left.shift() ?? ""]);
    else if (short === undefined || joined === undefined || word.includes("=")) flags.push([name, joined ?? null]);
    else {
      flags.push([name, null]);
      left.unshift(`-${joined}`);
    }
  }
  return { words, flags: [...flags, ...shellRest(end === -1 ? [] : all.slice(end))] };
}

/** Names what follows the command, such as `&& echo`, as a flag that no verb has. Dispatch has taken off a pipe before. */
function shellRest([operator, program = ""]: readonly string[]): Line["flags"] {
  return operator === undefined || operator === "--" ? [] : [[`${operator} ${program}`, null]];
}
