// `rules`: lists Prometheus's alerting and recording rules: failing ones first, then firing ones.
import { formatServer } from "../../core/config/cluster-scope.ts";
import { bold, code, type Icon, type Message, message, type Piece } from "../../core/messages/message.ts";
import { isRefusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { optionalAsTyped } from "../../core/verbs/params.ts";
import { withClusterNote } from "../system/cluster-note.ts";
import type { Rule } from "./state.ts";
import { system } from "./system.ts";

export const rules = system.read({
  name: "rules",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Show alerting and recording rules with their state and errors",
  examples: ["rules", "rules checkout"],
  params: { which: optionalAsTyped({ usage: "TEXT", summary: "a part of a rule's name, group, labels or query" }) },
  observe: async (prometheus) => {
    const all = await prometheus.rules();
    return isRefusal(all) ? all : { all, view: prometheus.view };
  },
  answer: ({ all, view }, { which = "" }, { title }) => {
    const found = all.filter((rule) => hasText(rule, which));
    return withClusterNote(rulesMessage(found, { which, title: formatServer(title, view) }), {
      title,
      view,
      narrowed: "A rule that names no cluster covers all of them, and may be firing for another one.",
    });
  },
});

function hasText({ name, group, labels, query }: Rule, text: string): boolean {
  const needle = text.trim().toLowerCase();
  return [name, group, query, ...Object.values(labels)].some((field) => field.toLowerCase().includes(needle));
}

const order = ["firing", "pending", "inactive", "recording"] as const;
const icons: Readonly<Record<Rule["state"], Icon>> = {
  firing: "high",
  pending: "medium",
  inactive: "ok",
  recording: "info",
};

function rulesMessage(
  found: readonly Rule[],
  { which, title }: { readonly which: string; readonly title: string },
): Message {
  const filterText = which === "" ? [] : [" for ", code(which)];
  if (found.length === 0)
    return message(`${title} has no such rule.`, [
      { kind: "text", icon: "info", text: [`${title} has no rules`, ...filterText, "."] },
    ]);
  const rank = ({ error, state }: Rule): number => (error === "" ? 1 + order.indexOf(state) : 0);
  const sorted = found.toSorted((a, b) => rank(a) - rank(b) || (a.name < b.name ? -1 : 1));
  const counts = [
    countUnlessZero(found.filter(({ error }) => error !== "").length, "failing"),
    ...order.map((state) =>
      countUnlessZero(found.filter((rule) => rule.error === "" && rule.state === state).length, state),
    ),
  ];
  const count = counted(found.length, "rule");
  const text = counts.filter((part) => part !== "").join(", ");
  return message(`${count} on ${title}: ${text}`, [
    { kind: "text", text: [bold(count), ...filterText, ` on ${title}: ${text}`] },
    {
      kind: "list",
      rows: sorted.map(renderRow),
      toSee: "To see fewer, add a part of a name, for example: rules checkout",
    },
  ]);
}

const countUnlessZero = (count: number, label: string): string => (count === 0 ? "" : `${count} ${label}`);

function renderRow({ name, group, query, state, error }: Rule): readonly Piece[] {
  return [
    { kind: "text", icon: error === "" ? icons[state] : "warn", text: [bold(name), ` ${state}, group ${group}`] },
    { kind: "small", text: error === "" ? [code(query)] : [`It fails: ${error}`] },
  ];
}
