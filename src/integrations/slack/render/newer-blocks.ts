// Builds Slack's `container`, `plan` and `data_table` blocks. `older-blocks.ts` turns each back into older types.
import type { ContainerBlock, DataTableBlock, PlanBlock, RichTextBlock, TaskCardBlock } from "@slack/types";
import type { Piece, Step } from "../../../core/messages/message.ts";
import { chunks, shorten } from "./controls.ts";
import { limits } from "./limits.ts";
import type { Table } from "./table.ts";
import { richLine, richText } from "./text.ts";
import { visibleLine } from "./visible.ts";

export type ChildBlock = ContainerBlock["child_blocks"][number];

/** Children that don't fit one container continue in the next. A title that is too long is repeated in full inside. */
export function containerBlocks(title: string, children: readonly ChildBlock[]): ContainerBlock[] {
  if (children.length === 0) return [];
  const line = visibleLine(title).trim() || "Details";
  const all = line.length > limits.containerTitle ? [richLine([line]), ...children] : children;
  return chunks(all, limits.containerChildren).map((group, index) => ({
    type: "container",
    title: {
      type: "plain_text",
      text: shorten(index === 0 ? line : `Continued: ${line}`, limits.containerTitle),
      emoji: false,
    },
    is_collapsible: true,
    default_collapsed: true,
    child_blocks: group,
  }));
}

/** Slack's type lets a task be any object. */
export interface Plan extends PlanBlock {
  tasks: Task[];
}

export type Task = Pick<TaskCardBlock, "task_id" | "title" | "status"> & { details?: RichTextBlock };

/** Slack has no status for a skipped step. It must not get the mark of a done one. */
const taskStatus: Readonly<Record<Step["status"], Task["status"]>> = {
  pending: "pending",
  running: "in_progress",
  done: "complete",
  failed: "error",
  skipped: "pending",
};

export const skippedId = "skipped";

export function planBlock({ title, steps }: Extract<Piece, { kind: "steps" }>): Plan {
  return {
    type: "plan",
    title: visibleLine(title).trim() || "Steps",
    tasks: steps.map(({ label, status, detail = [] }, index) => ({
      task_id: `${status === "skipped" ? skippedId : "step"}-${index + 1}`,
      title: `${status === "skipped" ? "Skipped: " : ""}${visibleLine(label).trim() || "–"}`,
      status: taskStatus[status],
      ...(richText(detail).length === 0 ? {} : { details: richLine(detail) }),
    })),
  };
}

/** Slack's default of five would hide most of a short list. */
const pageSize = 10;

/** Slack sorts a column by size only if all its cells are numbers. */
export function dataTableBlock(table: Table, caption: string): DataTableBlock {
  const isNumeric = table.columns.map((_, column) =>
    table.rows.every((row) => parseAmount(row[column] ?? "") !== null),
  );
  const cell = (text = "", isNumber = false): DataTableBlock["rows"][number][number] =>
    isNumber ? { type: "raw_number", value: parseAmount(text) ?? 0, text } : { type: "raw_text", text: text || "–" };
  return {
    type: "data_table",
    caption: visibleLine(caption).trim() || "List",
    page_size: pageSize,
    rows: [
      table.columns.map((name) => cell(name)),
      ...table.rows.map((row) => isNumeric.map((isNumber, column) => cell(row[column], isNumber))),
    ],
  };
}

const secondsPerUnit: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3_600, d: 86_400 };

/** Parses a number, a percentage, or an age such as `2d3h`. Returns null for anything else. */
function parseAmount(text: string): number | null {
  if (/^-?\d{1,15}(?:\.\d+)?%?$/.test(text)) return Number.parseFloat(text);
  if (!/^(?:\d{1,9}[smhd] ?){1,4}$/.test(text)) return null;
  const parts = [...text.matchAll(/(\d+)([smhd])/g)];
  return parts.reduce((sum, [, count, unit = ""]) => sum + Number(count) * (secondsPerUnit[unit] ?? 0), 0);
}
