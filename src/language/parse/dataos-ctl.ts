// Translates a `dataos-ctl` command line into the bot's command.
// Its short flags differ from kubectl's: -n is a name, -w a workspace.
import { retypePart, usagePart } from "../../core/hint.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { splitVerb, switches, translateFlag, unsupportedFlags } from "./dataos-ctl-syntax.ts";

interface Line {
  readonly words: readonly string[];
  /** The flags as typed, each with its value, or null for a switch. */
  readonly flags: readonly (readonly [flag: string, value: string | null])[];
}

/** Other commands are returned unchanged. Flags may precede the verb. */
export function fromDataosCtl(all: readonly string[]): readonly string[] | Refusal {
  if (!/^(\.\/)?dataos(-ctl)?$/i.test(all[0] ?? "")) return all;
  const because = all.findIndex((word) => word.toLowerCase() === "because");
  const [args, reason] = because === -1 ? [all.slice(1), []] : [all.slice(1, because), all.slice(because)];
  // These verbs give some short flags another meaning, which changes how the line is split.
  const rawVerb = args.find((word) => ["log", "logs", "apply"].includes(word)) ?? "";
  const parsed = splitVerb(split(args, rawVerb.replace("logs", "log")).words);
  if (isRefusal(parsed)) return parsed;
  const { flags } = split(args, parsed.verb);
  const isDetailed = parsed.verb === "get" && flags.some(([flag]) => translateFlag(flag, "get") === "details");
  const verb = isDetailed ? "details" : parsed.verb;
  const options = new Map<string, string | null>();
  for (const [flag, value] of flags) {
    const name = translateFlag(flag, parsed.verb);
    if (name === "help") return ["help", "dataos", verb];
    if (options.has(name)) return refuseRepeatedFlag(name, verb);
    options.set(name, value);
  }
  if (isDetailed) for (const listFlag of ["details", "all"]) options.delete(listFlag);
  const rest = assignWords(parsed.rest, verb, options);
  const words = [...options].flatMap(([name, value]) => (unsupportedFlags.has(name) ? [] : [flagText(name, value)]));
  const lacking = [...options.keys()].find((name) => unsupportedFlags.has(name));
  if (lacking === undefined) return ["dataos", verb, ...rest, ...words, ...reason];
  const isRunOfFile = lacking === "manifestfile" && verb === "run";
  const command = ["dataos", isRunOfFile ? "apply" : verb, ...rest, ...words.map(quoted)].join(" ");
  const why = lacking === "manifestfile" && (verb === "apply" || isRunOfFile) ? useForm : unsupportedFlags.get(lacking);
  const typed = flags.find(([flag]) => translateFlag(flag, parsed.verb) === lacking)?.[0];
  return refuse("unknown-flag", `dataos ${verb} has no flag ${typed} here. ${why}`, retypePart(command));
}

const useForm = "A form opens for the manifest, or attach the file to your message.";

const flagText = (name: string, value: string | null): string =>
  `${name.length === 1 ? "-" : "--"}${name}${value === null ? "" : `=${value}`}`;

const quoted = (flag: string): string =>
  flag.replace(/=(.*)/s, (_, value) => (/\s/.test(value) ? ` "${value}"` : ` ${value}`));

function split(args: readonly string[], verb: string): Line {
  const left = [...args];
  const words: string[] = [];
  const flags: Line["flags"][number][] = [];
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    const [, long, short, joined] = /^(?:(--[^=]+)|(-[A-Za-z]))(?:=?(.+)|=)?$/s.exec(word) ?? [];
    const flag = long ?? short;
    if (flag === undefined) words.push(word);
    else if (!switches.has(translateFlag(flag, verb))) flags.push([flag, joined ?? left.shift() ?? null]);
    else if (short !== undefined && joined !== undefined && !word.includes("=")) {
      flags.push([flag, null]);
      left.unshift(`-${joined}`);
    } else flags.push([flag, joined ?? null]);
  }
  return { words, flags };
}

/** On a phone, `dataos log workflow nightly` is quicker to type than flags. Returns the words that are left over. */
function assignWords(rest: readonly string[], verb: string, options: Map<string, string | null>): readonly string[] {
  const left = [...rest];
  const order = positionalOrder.get(verb) ?? ["type", "name"];
  // The name alone is enough where the verb knows the type.
  const open = left.length === 1 && verb !== "get" && order[0] === "type" ? ["name"] : order;
  for (const name of open) if (!options.has(name) && left.length > 0) options.set(name, left.shift() ?? null);
  return left;
}

const positionalOrder: ReadonlyMap<string, readonly string[]> = new Map([
  ["scale", ["name", "replicas"]],
  ["scaling", ["name"]],
  ["schedule", ["name"]],
  ["schedules", []],
  ["apply", []],
]);

function refuseRepeatedFlag(name: string, verb: string): Refusal {
  const hint = ["Keep one. Here -n is the name and -w the workspace.", usagePart(`help dataos ${verb}`)];
  return refuse("bad-argument", `--${name} is given twice.`, hint);
}
