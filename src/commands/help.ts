// `help`: shows the most common commands, the commands of a topic, or one command with examples.

import { code, message, type Part, type Piece } from "../core/messages/message.ts";
import type { VerbEntry } from "../core/ports/requests.ts";
import { refuse } from "../core/refusal.ts";
import { defineRead } from "../core/verbs/action.ts";
import { optionalRest } from "../core/verbs/params.ts";
import { isReplaced } from "../core/verbs/verb-aliases.ts";

export const help = defineRead({
  name: "help",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Show commands",
  examples: ["help", "help rollback", "help set image"],
  params: { verb: optionalRest({ usage: "COMMAND", summary: "one command, or a topic" }) },
  needs: ["catalogue", "policy", "identity"],
  observe: async ({ catalogue, policy, identity }, _args, commandContext) =>
    catalogue.verbs.filter(({ name, kind }) => {
      const isOfUse = !isReplaced(name) && (identity.provider !== null || !ofSignIn.includes(name));
      return isOfUse && policy.mayEver(name, kind, commandContext.person);
    }),
  answer: (verbs, args) => {
    if (args.verb === undefined) return overview(verbs);
    const asked = args.verb.toLowerCase();
    const one = verbs.find(({ name, word, system, asks = [] }) =>
      [name, word, `${system} ${name}`, ...asks.flatMap((it) => [it, `${it} ${name}`])].includes(asked),
    );
    if (one !== undefined) return detail(one);
    const topic = verbs.filter(({ group }) => group.toLowerCase() === asked);
    const [first] = topic;
    if (first !== undefined) return message(first.group, [{ kind: "heading", text: first.group }, ...topic.map(line)]);
    return refuse(
      "no-such-verb",
      `There is no command “${args.verb}” that you may use here.`,
      "List of commands: `/ops help`",
    );
  },
});

const ofSignIn: readonly string[] = ["login", "logout", "unlink"];

/** The commands that everybody needs. They fit on one screen of a phone. */
const first: Readonly<Record<string, readonly string[]>> = {
  "See what is wrong": ["diagnose", "status", "logs"],
  "Fix it": ["rollback", "restart", "scale"],
  "Approvals and people": ["approvals", "oncall", "login"],
};

function overview(verbs: readonly VerbEntry[]) {
  const parts = Object.entries(first).flatMap(([title, names]): readonly Part[] => {
    const some = names.flatMap((name) => verbs.filter((verb) => verb.name === name));
    return some.length === 0 ? [] : [{ kind: "heading", text: title }, ...some.map(example)];
  });
  const topics = new Set(verbs.flatMap(({ name, group }) => (name === "help" ? [] : [group])));
  return message("What you can do here", [
    ...parts,
    { kind: "heading", text: "All commands" },
    {
      kind: "buttons",
      buttons: [...topics].map((topic) => ({ action: "run-command", label: topic, value: `help ${topic}` })),
    },
    { kind: "small", text: ["One command with examples: ", code("/ops help rollback")] },
  ]);
}

/** Shows a command by its first example, which needs no explanation. */
const example = ({ examples: [first], word, summary }: VerbEntry): Piece => ({
  kind: "text",
  text: [code(`/ops ${first ?? word}`), ` ${summary}`],
});

/** Shows a command with its arguments. The flags are in `help COMMAND`. */
const line = ({ usage, summary }: VerbEntry): Piece => ({
  kind: "text",
  text: [code(`/ops ${usage.replaceAll(/ \[--[^\]]*\]/g, "")}`), ` ${summary}`],
});

function detail({ word, summary, usage, examples, flags }: VerbEntry) {
  const parts: Part[] = [
    { kind: "heading", text: word },
    { kind: "text", text: [`${summary}.`] },
    { kind: "text", text: [code(`/ops ${usage}`)] },
    { kind: "text", text: ["For example:"] },
    ...examples.map((one): Part => ({ kind: "text", text: [code(`/ops ${one}`)] })),
  ];
  if (flags.length > 0) {
    parts.push({
      kind: "table",
      columns: ["FLAG", "WHAT IT DOES"],
      rows: flags.map((flag) => [`--${flag.name}${flag.usage === "" ? "" : ` ${flag.usage}`}`, flag.summary]),
    });
  }
  return message(`help ${word}`, parts);
}
