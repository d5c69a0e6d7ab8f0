// Renders the answer of `reach`: the verdict, each step, the rule to add, and what could not be judged.
import { bold, type Icon, type Message, message, type Part } from "../../../core/messages/message.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import type { Report, Step, Verdict } from "./report.ts";

const icons: Readonly<Record<Verdict, Icon>> = {
  yes: "ok",
  likely: "info",
  unknown: "warn",
  some: "warn",
  unlikely: "stop",
  no: "stop",
};

const headline = ({ from, to, verdict }: Report): string =>
  ({
    yes: `${from} can reach ${to}`,
    likely: `${from} probably reaches ${to}`,
    unknown: `Can't tell whether ${from} reaches ${to}`,
    some: `Some connections from ${from} to ${to} fail`,
    unlikely: `${from} probably can't reach ${to}`,
    no: `${from} can't reach ${to}`,
  })[verdict];

export function renderReport(report: Report): Message {
  const { verdict, steps, doubts, unread, next } = report;
  const buttons = next.map(({ label, command }) => ({
    action: "run-command" as const,
    label,
    value: escapedText(command),
  }));
  return message(headline(report), [
    { kind: "text", icon: icons[verdict], text: [bold(headline(report))] },
    // On a phone, the step that fails must be in sight.
    ...steps.filter((step) => step.verdict !== "yes").flatMap(renderStep),
    ...renderNote("warn", "Not read", unread),
    ...steps.filter((step) => step.verdict === "yes").flatMap(renderStep),
    ...renderNote(
      "info",
      "Not judged",
      doubts.map((doubt) => doubt.message),
    ),
    { kind: "small", text: [limitsNote(steps)] },
    ...(buttons.length === 0 ? [] : [{ kind: "buttons" as const, buttons }]),
  ]);
}

const limitsNote = (steps: readonly Step[]): string =>
  steps.some(({ fix }) => fix !== undefined)
    ? "No connection was tried. A network plugin that does not enforce NetworkPolicies, such as Flannel alone, blocks nothing."
    : "No connection was tried: this comes from the cluster's objects, which don't show whether the program answers.";

function renderStep({ title, verdict, sentences, fix }: Step): readonly Part[] {
  const line: Part = { kind: "text", icon: icons[verdict], text: [bold(`${title}:`), ` ${sentences.join(" ")}`] };
  return fix === undefined ? [line] : [line, { kind: "small", text: [fix.message] }, { kind: "code", text: fix.yaml }];
}

const renderNote = (icon: Icon, title: string, sentences: readonly string[]): readonly Part[] =>
  sentences.length === 0 ? [] : [{ kind: "text", icon, text: [bold(`${title}:`), ` ${sentences.join("\n")}`] }];
