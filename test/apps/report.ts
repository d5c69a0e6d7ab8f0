// Prints a table of the played apps, and the figures.
import { hasSucceeded, type Played, type Step, stepNames } from "./play.ts";

export function formatReport(played: readonly Played[]): string {
  const rows = [
    ["app", ...stepNames],
    ...played.map(({ app, steps }) => [app.name, ...stepNames.map((_, index) => formatStep(steps[index]))]),
  ];
  const width = (column: number): number => Math.max(...rows.map((row) => row[column].length));
  const table = rows.map((row) => row.map((cell, column) => cell.padEnd(width(column))).join("  "));
  const notes = played.flatMap(({ app, steps }) => steps.flatMap(noteOf).map((note) => `${app.name}: ${note}`));
  return [table, notes, formatFigures(played)]
    .map((lines) => lines.map((line) => line.trimEnd()).join("\n"))
    .filter(Boolean)
    .join("\n\n");
}

function formatStep(step?: Step): string {
  if (step === undefined) return "-";
  return step.commands.length === 0 ? step.result : `${step.result} after a command`;
}

function noteOf(step: Step): readonly string[] {
  return [...step.commands, ...(hasSucceeded(step) ? [] : [step.detail.split("\n")[0]])];
}

function formatFigures(played: readonly Played[]): readonly string[] {
  const count = (isCounted: (steps: readonly Step[]) => boolean) =>
    played.filter(({ steps }) => isCounted(steps)).length;
  const installed = count(([first]) => hasSucceeded(first));
  const byDefault = count(([first]) => hasSucceeded(first) && first.commands.length === 0);
  const denied = count(([first]) => first.result === "denied");
  const failed = played.length - installed - denied;
  const [next, back] = [1, 2].map((index) => count((steps) => hasSucceeded(steps[index])));
  return [
    `Of ${played.length} apps: ${byDefault} by default, ${installed - byDefault} after the printed command, ${denied} denied on purpose, ${failed} failed.`,
    `Of the ${installed} installed: ${next} took the next version, and ${back} came back.`,
  ];
}
