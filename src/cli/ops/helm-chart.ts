// Refuses a line for which Helm would take a local chart. The bot would take another chart of that name.

import { existsSync } from "node:fs";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { flagsNamed, type ToolLine } from "./tool-line.ts";

/** Source: helm pkg/action, LocateChart. Without --repo, a path that exists wins over a repository. */
export function checkNoLocalChart(line: ToolLine): Refusal | null {
  const [verb, , chart] = line.words;
  const takesChart = verb === "install" || verb === "upgrade";
  if (!takesChart || chart === undefined || flagsNamed(line, "repo").length > 0 || !existsSync(chart)) return null;

  return refuse(
    "unreadable-file",
    `Helm would take the chart from your files at ${chart}, and the bot can't read it.`,
    "Publish it in a configured repository, or pipe the output of helm template to: countersign ops apply -f -",
  );
}
