// The verbs and flags of `dataos-ctl`.
// Source: dataos.info, interfaces/cli: the groups get, resource and runtime.

import { examplePart, usagePart } from "../../core/hint.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";

const verbs: readonly string[] = [
  "get",
  "details",
  "runtime",
  "log",
  "schedules",
  "apply",
  "delete",
  "run",
  "pause",
  "resume",
  "stop",
  "scale",
  "schedule",
  "scaling",
];

const verbAliases: ReadonlyMap<string, string> = new Map([
  ["get runtime", "runtime"],
  ["runtime get", "runtime"],
  ...["run", "pause", "resume", "stop"].map((verb) => [`runtime ${verb}`, verb] as const),
  ["runtime re-run", "run"],
  ["re-run", "run"],
  ["logs", "log"],
]);

export function splitVerb(
  typed: readonly string[],
): { readonly verb: string; readonly rest: readonly string[] } | Refusal {
  const words = ["resource", "rs"].includes(typed[0]?.toLowerCase() ?? "") ? typed.slice(1) : typed;
  for (const length of [2, 1]) {
    const text = words.slice(0, length).join(" ").toLowerCase();
    const verb = verbAliases.get(text) ?? verbs.find((name) => name === text);
    if (verb !== undefined) return { verb, rest: words.slice(length) };
  }
  const [first = ""] = words;
  const [near] = ["create", "update"].includes(first) ? ["apply"] : first === "" ? [] : nearest(first, verbs);
  return refuse(
    "no-such-verb",
    first === "" ? "dataos needs a command." : `There is no command “dataos ${first}”.`,
    near === undefined
      ? [`Its commands are ${verbs.join(", ")}.`, examplePart("dataos get -t workflow -w public")]
      : [`Did you mean dataos ${near}?`, usagePart(`help dataos ${near}`)],
  );
}

const shortFlags: Readonly<Record<string, string>> = {
  t: "type",
  w: "workspace",
  n: "name",
  a: "all",
  o: "owner",
  d: "details",
  i: "identifier",
  v: "version",
  c: "container",
  f: "manifestfile",
  r: "refresh",
  y: "yaml",
  R: "recursive",
  h: "help",
};

const verbShortFlags: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  log: { f: "follow", l: "tail-lines", r: "includerunnable" },
  apply: { d: "de-ref", l: "dry-run", r: "re-run" },
};

const flagAliases: ReadonlyMap<string, string> = new Map([
  ["taillines", "tail-lines"],
  ["lint", "dry-run"],
]);

/** Returns the bot's name for a flag, in lower case. */
export function translateFlag(flag: string, verb: string): string {
  const name = flag.replace(/^--?/, "");
  if (!flag.startsWith("--")) return verbShortFlags[verb]?.[name] ?? shortFlags[name] ?? name;
  return flagAliases.get(name.toLowerCase()) ?? name.toLowerCase();
}

const repeatHint = "Repeat the command to see what is new.";

/** Flags that no verb here has, and why. */
export const unsupportedFlags: ReadonlyMap<string, string> = new Map([
  ["manifestfile", "The bot can't read your files: name the resource with -t, -w and -n."],
  ["recursive", "Each resource is a request of its own."],
  ["de-ref", "The bot can't read the files that a manifest refers to."],
  ["re-run", "A run is a request of its own, by dataos run."],
  ["force", "DataOS must find nothing that depends on the resource."],
  ["unsanitize", "Values of secrets are never shown."],
  ["tls-allow-insecure", "The configuration says which certificates are trusted."],
  ["includerunnable", "Name a node with --node to see its log."],
  ["namespace", "DataOS has workspaces: use -w."],
  ["disable-resolve-stack", "The bot leaves stacks to DataOS."],
  ["stream-logs", "Read the log with dataos log."],
  ...["follow", "refresh", "refreshrate"].map((name) => [name, repeatHint] as const),
]);

/** Flags without a value. */
export const switches: ReadonlySet<string> = new Set([
  "all",
  "details",
  "tags",
  "yaml",
  "help",
  "remove",
  "dry-run",
  "share",
  "disable-interpolation",
  ...[...unsupportedFlags.keys()].filter((name) => !["manifestfile", "namespace", "refreshrate"].includes(name)),
]);
