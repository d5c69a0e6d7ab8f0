// Slack's rules for `container`, `plan` and `data_table`. Limits: @slack/types 3.2, docs.slack.dev/reference/block-kit/blocks.
import { isObj, listOf, objsOf } from "../read.ts";
import type { Obj } from "../records.ts";
import { checkBlockFields } from "./fields.ts";
import { addError, checkList, checkText, type Report } from "./report.ts";
import { checkRichText } from "./rich-text.ts";

export const childTypes = "actions context divider file header image input rich_text section table video".split(" ");

/** Without its children, which are checked as blocks. */
export function checkContainer(report: Report, at: string, block: Obj): void {
  const required = block.rich_text_title === undefined;
  checkText(report, `${at}/title`, block.title, { max: 150, kind: "plain_text", required });
  checkText(report, `${at}/subtitle`, block.subtitle, { max: 150, kind: "any", required: false });
  checkList(report, `${at}/child_blocks`, block.child_blocks, { min: 1, max: 10 });
  if (block.default_collapsed === true && block.is_collapsible !== true)
    addError(report, `${at}/default_collapsed`, "requires is_collapsible");
}

const statuses: readonly unknown[] = ["pending", "in_progress", "complete", "error"];

export function checkPlan(report: Report, at: string, block: Obj): void {
  checkWords(report, `${at}/title`, block.title);
  const tasks = checkList(report, `${at}/tasks`, block.tasks, { min: 0, max: 50 });
  for (const [index, task] of tasks.entries()) {
    const here = `${at}/tasks/${index}`;
    checkBlockFields(report, here, { ...task, type: "task_card" });
    checkWords(report, `${here}/task_id`, task.task_id);
    checkWords(report, `${here}/title`, task.title);
    if (!statuses.includes(task.status)) addError(report, `${here}/status`, `must be one of: ${statuses.join(", ")}`);
    for (const field of ["details", "output"]) {
      const text = task[field];
      if (isObj(text) && text.type === "rich_text") checkRichText(report, `${here}/${field}`, text);
      else if (text !== undefined) addError(report, `${here}/${field}`, "must be a rich_text block");
    }
  }
  if (new Set(tasks.map(({ task_id }) => task_id)).size < tasks.length)
    addError(report, `${at}/tasks`, "task_id must be unique");
}

export function checkDataTable(report: Report, at: string, block: Obj): void {
  checkWords(report, `${at}/caption`, block.caption);
  const rows = listOf(block.rows);
  if (rows.length < 2 || rows.length > 101) addError(report, `${at}/rows`, "must have 2 to 101 items");
  for (const [index, row] of rows.entries()) {
    const here = `${at}/rows/${index}`;
    for (const [column, cell] of checkList(report, here, row, { min: 1, max: 20 }).entries())
      checkCell(report, `${here}/${column}`, cell, index === 0);
    if (listOf(row).length !== listOf(rows[0]).length) addError(report, here, "all rows must be equally long");
  }
  const chars = rows.flatMap(objsOf).reduce((sum, { text }) => sum + (typeof text === "string" ? text.length : 0), 0);
  if (chars > 10_000) addError(report, `${at}/rows`, "must have at most 10000 characters");
  const size = block.page_size ?? 5;
  if (typeof size !== "number" || !Number.isInteger(size) || size < 1 || size > 100)
    addError(report, `${at}/page_size`, "must be from 1 to 100");
}

function checkCell(report: Report, at: string, cell: Obj, isHeader: boolean): void {
  if (cell.type === "rich_text" && !isHeader) checkRichText(report, at, cell);
  else if (cell.type === "raw_text" || cell.type === "raw_number") checkWords(report, `${at}/text`, cell.text);
  else addError(report, `${at}/type`, `unsupported type: ${String(cell.type)}`);
  if (cell.type === "raw_number" && typeof cell.value !== "number") addError(report, `${at}/value`, "must be a number");
}

function checkWords(report: Report, at: string, value: unknown): void {
  if (typeof value !== "string" || value === "") addError(report, at, "must be a string of more than 0 characters");
}
