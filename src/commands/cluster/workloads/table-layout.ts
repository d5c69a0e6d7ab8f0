// Finds the column that shows health, and the rows with a problem, in the API server's table for any kind.
import { code, type Piece } from "../../../core/messages/message.ts";
import type { TableLayout } from "../../../core/messages/phone-table.ts";
import { counted } from "../../../core/text/plural.ts";

/** Column names that Kubernetes and the common operators use, the most informative first. */
const healthColumns = ["HEALTH STATUS", "STATUS", "PHASE", "STATE", "READY", "SYNC STATUS", "COMPLETIONS"];
const healthyPattern = /^(?:running|ready|active|bound|available|healthy|synced|true|approved,issued|)$/i;
const completedPattern = /^(?:completed?|succeeded)$/i;

export function tableLayout(columns: readonly string[]): TableLayout {
  const verdict = healthColumns.filter((column) => columns.includes(column));
  const indexes = verdict.map((column) => columns.indexOf(column));
  return {
    name: "NAME",
    verdict: verdict.slice(0, 1),
    ...(isPodTable(columns) ? { shortName: "POD" } : {}),
    isProblem(row) {
      const cells = indexes.map((index) => row[index] ?? "");
      return !cells.some((cell) => completedPattern.test(cell)) && !cells.every(isFine);
    },
  };
}

const isPodTable = (columns: readonly string[]): boolean =>
  ["NAME", "STATUS", "READY", "RESTARTS"].every((column) => columns.includes(column));

const maxPodLines = 4;

/** Repeats READY and RESTARTS in text, because a phone cuts those columns off. Returns nothing for other kinds than pods. */
export function podLines(columns: readonly string[], rows: readonly (readonly string[])[]): readonly Piece[] {
  if (!isPodTable(columns)) return [];
  const { isProblem } = tableLayout(columns);
  const pods = rows.map((row) => {
    const cell = (column: string): string => row[columns.indexOf(column)] ?? "";
    // The server writes `8 (2m ago)`.
    return { cell, restarts: Number.parseInt(cell("RESTARTS"), 10) || 0, isBad: isProblem?.(row) === true };
  });
  const notable = pods
    .filter(({ isBad, restarts }) => isBad || restarts > 0)
    .sort((a, b) => Number(b.isBad) - Number(a.isBad) || b.restarts - a.restarts);
  const lines = notable.slice(0, maxPodLines).map(({ cell, restarts, isBad }): Piece => {
    const message = ` ${cell("STATUS")}, ${cell("READY")} ready, ${counted(restarts, "restart")}`;
    return { kind: "text", icon: isBad ? "warn" : "info", text: [code(cell("NAME")), message] };
  });
  const [more, fine] = [notable.length - lines.length, pods.length - notable.length];
  const rest = [
    ...(more === 0 ? [] : [`${more} more not ready or restarted.`]),
    ...(fine === 0 ? [] : [`${counted(fine, "pod")} ready or completed, without restarts.`]),
  ];
  return rest.length === 0 ? lines : [...lines, { kind: "text", text: [rest.join(" ")] }];
}

function isFine(cell: string): boolean {
  const [, ready, desired] = /^(\d+)\/(\d+)$/.exec(cell) ?? [];
  return ready === undefined ? healthyPattern.test(cell) : Number(ready) >= Number(desired);
}
